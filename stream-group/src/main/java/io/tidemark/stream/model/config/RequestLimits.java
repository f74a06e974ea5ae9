package io.tidemark.stream.model.config;

import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Bounds on the list sizes and numbers in a config. They are checked before the config enters a log, so that processing
 * stays cheap on every node. A stored config that exceeds the bounds keeps working.
 */
public final class RequestLimits {
    private static final int SUBJECT_BYTES = 4096;
    private static final int SUBJECT_TOKENS = 256;
    private static final int SUBJECTS = 10_000;
    private static final int TOKENS = 100_000;

    /** A subject with {@code *} before its last token may have to be compared with every other subject. */
    private static final long COMPARISONS = 1_000_000;

    private static final int SOURCES = 4096;
    private static final int OTHER_LISTS = 1000;
    private static final int FUNCTIONS = 32;

    /** Leaves headroom for further sequences. */
    private static final long SEQUENCE = 1L << 62;

    private static final Pattern FUNCTION = Pattern.compile("\\{\\{|\\$[0-9]");

    /** The first violation found. */
    private Optional<Rejected> refusal = Optional.empty();

    private RequestLimits() {}

    static Optional<Rejected> check(StreamConfig config) {
        RequestLimits limits = new RequestLimits();
        limits.subjects("subjects", config.subjects());
        limits.sequence("first_seq", config.firstSequence());
        limits.atMost("sources", config.origins().sources().size(), SOURCES);
        for (StreamSource source : config.origins().all()) {
            limits.sequence("opt_start_seq", source.startSequence());
            limits.subject(source.filterSubject());
            limits.atMost("subject transforms of a source", source.transforms().size(), OTHER_LISTS);
            source.transforms().forEach(limits::transform);
        }
        Optional.ofNullable(config.features().transform()).ifPresent(limits::transform);
        Optional.ofNullable(config.features().republish())
                .ifPresent(republish -> limits.transform(republish.transform()));
        return limits.refusal;
    }

    static Optional<Rejected> check(ConsumerConfig config) {
        RequestLimits limits = new RequestLimits();
        limits.subjects("filter subjects", config.filterSubjects());
        limits.subject(config.push().deliverSubject());
        limits.subject(config.push().deliverGroup());
        limits.sequence("opt_start_seq", config.start().sequence());
        limits.atMost("backoff values", config.backoffNanos().size(), OTHER_LISTS);
        limits.atMost("priority groups", config.priority().groups().size(), OTHER_LISTS);
        return limits.refusal;
    }

    /** Validates the sequence in other requests that set a stream's next sequence. */
    public static Optional<Rejected> checkSequence(String field, long sequence) {
        RequestLimits limits = new RequestLimits();
        limits.sequence(field, sequence);
        return limits.refusal;
    }

    private void subjects(String what, List<String> subjects) {
        atMost(what, subjects.size(), SUBJECTS);
        subjects.forEach(this::subject);
        atMost(
                "tokens in all " + what,
                subjects.stream().mapToLong(RequestLimits::tokens).sum(),
                TOKENS);
        long inner = subjects.stream()
                .filter(subject -> subject.startsWith("*.") || subject.contains(".*."))
                .count();
        atMost(
                what + " with * before their last token, among " + subjects.size(),
                inner,
                COMPARISONS / Math.max(1, subjects.size()));
    }

    private void subject(String subject) {
        atMost("bytes in a subject", AssetName.sizeOf(subject), SUBJECT_BYTES);
        atMost("tokens in a subject", tokens(subject), SUBJECT_TOKENS);
    }

    private void transform(SubjectTransform transform) {
        subject(transform.source());
        subject(transform.destination());
        atMost(
                "functions in a transform",
                FUNCTION.matcher(transform.destination()).results().count(),
                FUNCTIONS);
    }

    private static long tokens(String subject) {
        return subject.chars().filter(each -> each == '.').count() + 1;
    }

    private void sequence(String field, long sequence) {
        if (Long.compareUnsigned(sequence, SEQUENCE) > 0) {
            refuse(field + " is too large, maximum allowed is " + SEQUENCE);
        }
    }

    private void atMost(String what, long count, long max) {
        if (count > max) {
            refuse("too many " + what + ": " + count + ", maximum allowed is " + max);
        }
    }

    private void refuse(String text) {
        refusal = refusal.or(() -> Optional.of(JetStreamApiError.STREAM_INVALID_CONFIG.with(text)));
    }
}
