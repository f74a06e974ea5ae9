package io.tidemark.meta.image;

import java.util.ArrayList;
import java.util.List;

/**
 * Subjects that an update took from a stream, until the stream's leader has reported that its log has applied the loss:
 * before, the stream may still acknowledge messages of them. A stream that is deleted first leaves them to its tombstone.
 *
 * @param revision of the meta group's change that took them
 */
public record ReleasedSubjects(long revision, List<String> subjects) {
    /** Subjects that are remembered of one stream; more of them are remembered as all. */
    static final int MAX_SUBJECTS = 1_000;

    private static final List<String> ALL = List.of(">");

    public ReleasedSubjects {
        subjects = List.copyOf(subjects);
    }

    /** What is given up after an update, by ascending revision. */
    static List<ReleasedSubjects> after(
            List<ReleasedSubjects> before, List<String> from, List<String> to, long revision) {
        List<String> lost =
                from.stream().filter(subject -> !to.contains(subject)).toList();
        if (lost.isEmpty()) {
            return before;
        }
        int known = before.stream().mapToInt(loss -> loss.subjects().size()).sum();
        if (known + lost.size() > MAX_SUBJECTS) {
            return List.of(new ReleasedSubjects(revision, ALL));
        }
        List<ReleasedSubjects> after = new ArrayList<>(before);
        after.add(new ReleasedSubjects(revision, lost));
        return after;
    }
}
