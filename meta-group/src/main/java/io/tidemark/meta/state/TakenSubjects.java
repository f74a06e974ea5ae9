package io.tidemark.meta.state;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An index of the subjects that each account's streams capture, so that overlap checks needn't scan all streams. Kept
 * in step with the image.
 */
final class TakenSubjects {
    /** By account: the stream numbers, indexed by subject. */
    private final Map<String, FilterTree<Integer>> byAccount = new HashMap<>();

    private Streams known = Streams.NONE;

    void follow(Streams streams) {
        for (int number : streams.since(known)) {
            StreamAssignment before = known.get(number);
            StreamAssignment now = streams.get(number);
            if (!subjects(before).equals(subjects(now))) {
                if (before != null && !subjects(before).isEmpty()) {
                    of(before).remove(SubjectFilter.of(subjects(before)), number);
                }
                if (now != null && !subjects(now).isEmpty()) {
                    of(now).add(SubjectFilter.of(subjects(now)), number);
                }
            }
        }
        known = streams;
    }

    /** Whether a stream other than the named one captures a subject that overlaps these. */
    boolean isTaken(String account, String name, List<String> subjects) {
        FilterTree<Integer> taken = byAccount.get(account);
        return taken != null
                && subjects.stream()
                        .map(Subject::new)
                        .anyMatch(subject -> taken.overlaps(subject, number -> !isNamed(number, name)));
    }

    private boolean isNamed(int number, String name) {
        StreamAssignment stream = known.get(number);
        return stream != null && stream.config().name().equals(name);
    }

    private FilterTree<Integer> of(StreamAssignment stream) {
        return byAccount.computeIfAbsent(stream.account(), account -> new FilterTree<>());
    }

    private static List<String> subjects(@Nullable StreamAssignment stream) {
        return stream == null ? List.of() : stream.config().subjects();
    }
}
