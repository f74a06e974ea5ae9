package io.tidemark.gateway.access;

import io.tidemark.stream.model.subject.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that a user may publish or subscribe to. An entry is a subject, optionally followed by a space and a
 * queue group.
 *
 * @param allow null allows all subjects
 * @param deny takes precedence over {@code allow}
 */
public record SubjectPermissions(@Nullable List<String> allow, List<String> deny) {
    public static final SubjectPermissions ALL = new SubjectPermissions(null, List.of());

    public SubjectPermissions {
        allow = allow == null ? null : List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    /**
     * Returns the first entry that is neither a valid subject nor, with {@code withQueues}, a subject and a queue
     * group.
     */
    public Optional<String> invalidEntry(boolean withQueues) {
        return Stream.concat(allow == null ? Stream.empty() : allow.stream(), deny.stream())
                .filter(entry ->
                        !Arrays.stream(entry.split(" ", withQueues ? 2 : 1)).allMatch(Subject::isValid))
                .findFirst();
    }

    /** True if publishing to the literal subject is allowed. */
    public boolean permitsPublish(String subject) {
        return (allow == null || anyMatches(allow, subject)) && !deniesPublish(subject);
    }

    /** True if the deny list matches the literal subject. */
    public boolean deniesPublish(String subject) {
        return anyMatches(deny, subject);
    }

    /** True if publishing is allowed to every subject that the given one matches. The given subject must be valid. */
    public boolean permitsPublishToAll(String subject) {
        return permitsSubscription(subject, "") && !mustFilter(subject, "");
    }

    /** True if subscribing to the subject, which may have wildcards, is allowed. {@code queue} is empty for none. */
    public boolean permitsSubscription(String subject, String queue) {
        if (!Subject.isValid(subject)) {
            return true;
        }
        Subject wanted = new Subject(subject);
        return (allow == null || isAllowed(allow, wanted, queue)) && !isDenied(wanted, queue);
    }

    /** True if at least one subject that the given one matches may be permitted without a queue group. */
    public boolean permitsPartOf(String subject) {
        if (allow == null || !Subject.hasWildcard(subject)) {
            return permitsSubscription(subject, "");
        }
        Subject wanted = new Subject(subject);
        return !isDenied(wanted, "")
                && allow.stream()
                        .anyMatch(entry ->
                                queueFits(entry, "") && subjectOf(entry).overlaps(wanted));
    }

    /** True if a permitted subscription also matches denied subjects, so that its messages must be filtered. */
    public boolean mustFilter(String subject, String queue) {
        if (deny.isEmpty() || !Subject.hasWildcard(subject)) {
            return false;
        }
        Subject wanted = new Subject(subject);
        for (String entry : deny) {
            if (queueFits(entry, queue) && subjectOf(entry).overlaps(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** True if a message on the literal subject may be delivered to a subscription that must be filtered. */
    public boolean permitsDelivery(String subject, String queue) {
        for (String entry : deny) {
            if (queueFits(entry, queue) && subjectOf(entry).matches(subject)) {
                return false;
            }
        }
        return true;
    }

    private static boolean anyMatches(List<String> entries, String literal) {
        for (String entry : entries) {
            if (subjectOf(entry).matches(literal)) {
                return true;
            }
        }
        return false;
    }

    /** If any matching entry names a queue group, a queue subscription must match one of those entries. */
    private static boolean isAllowed(List<String> entries, Subject wanted, String queue) {
        boolean isPlainAllowed = false;
        boolean namesQueues = false;
        for (String entry : entries) {
            if (subjectOf(entry).covers(wanted)) {
                int blank = entry.indexOf(' ');
                if (blank < 0) {
                    isPlainAllowed = true;
                } else if (!queue.isEmpty()) {
                    namesQueues = true;
                    if (queueFits(entry, queue) && queueOf(entry).covers(new Subject(queue))) {
                        return true;
                    }
                }
            }
        }
        return isPlainAllowed && !namesQueues;
    }

    private boolean isDenied(Subject wanted, String queue) {
        for (String entry : deny) {
            if (queueFits(entry, queue) && subjectOf(entry).covers(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** An entry without a queue group applies to every subscription. */
    private static boolean queueFits(String entry, String queue) {
        return entry.indexOf(' ') < 0 || (!queue.isEmpty() && queueOf(entry).matches(queue));
    }

    private static Subject queueOf(String entry) {
        return new Subject(entry.substring(entry.indexOf(' ') + 1).strip());
    }

    private static Subject subjectOf(String entry) {
        int blank = entry.indexOf(' ');
        return new Subject(blank < 0 ? entry : entry.substring(0, blank));
    }
}
