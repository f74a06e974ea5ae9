package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Where subjects are known to have no rows in the index. A store walks over deleted rows until it has compacted them: with an old
 * job left on a subject, the search for its last message would pass all jobs that were done since, at each ack. Only in memory,
 * and forgetting changes no result. One thread.
 */
final class RowGaps {
    private static final int KEPT_SUBJECTS = 1024;
    private static final int KEPT_PER_SUBJECT = 8;
    private static final long SUBJECT_BYTES = 500;

    /** A shorter one is walked as quickly as it is stepped over. */
    private static final long MIN_LENGTH = 32;

    /** Ascending, and apart from each other. */
    private final Map<Bytes, List<Gap>> gaps = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, List<Gap>> eldest) {
            return size() > KEPT_SUBJECTS;
        }
    };

    /** No block that starts between the two (inclusive) has a row. */
    record Gap(long from, long upTo) {
        /** Below all blocks. */
        static final Gap BOTTOM = new Gap(-1, -1);

        private long length() {
            return upTo - from + 1;
        }
    }

    /** The highest one that begins at or below the sequence. */
    Gap below(Bytes subject, long sequence) {
        Gap found = Gap.BOTTOM;
        for (Gap gap : gaps.getOrDefault(subject, List.of())) {
            found = gap.from <= sequence ? gap : found;
        }
        return found;
    }

    /** The subject's last row is that of this block, and it had none above the sequence before. */
    void lastRowIs(Bytes subject, long block, long upTo) {
        Gap above = new Gap(block + 1, upTo);
        if (above.length() < MIN_LENGTH) {
            return;
        }
        List<Gap> known = gaps.computeIfAbsent(Bytes.wrap(subject.toArray()), first -> new ArrayList<>(1));
        known.removeIf(gap -> gap.from > block);
        if (known.size() == KEPT_PER_SUBJECT) {
            known.remove(Collections.min(known, Comparator.comparingLong(Gap::length)));
        }
        known.add(above);
    }

    /** The subject gets a row for this block, which may be an old one that messages were moved into. */
    void listed(Bytes subject, long block) {
        List<Gap> known = gaps.isEmpty() ? null : gaps.get(subject);
        if (known != null) {
            known.replaceAll(gap -> gap.from <= block && block <= gap.upTo ? new Gap(gap.from, block - 1) : gap);
            known.removeIf(gap -> gap.length() == 0);
        }
    }

    long bytes() {
        return SUBJECT_BYTES * gaps.size();
    }

    void clear() {
        gaps.clear();
    }
}
