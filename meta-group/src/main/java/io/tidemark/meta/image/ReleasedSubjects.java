package io.tidemark.meta.image;

import java.util.ArrayList;
import java.util.List;

/**
 * Subjects that an update removed from a stream. They are tracked until the stream's leader reports that its log has
 * applied the update, because until then the stream may still acknowledge messages on them. If the stream is deleted
 * first, they pass to its tombstone.
 *
 * @param revision of the meta group's change that removed them
 */
public record ReleasedSubjects(long revision, List<String> subjects) {
    /** The most subjects tracked per stream; beyond that, all subjects count as released. */
    static final int MAX_SUBJECTS = 1_000;

    private static final List<String> ALL = List.of(">");

    public ReleasedSubjects {
        subjects = List.copyOf(subjects);
    }

    /** The released subjects after an update, by ascending revision. */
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
