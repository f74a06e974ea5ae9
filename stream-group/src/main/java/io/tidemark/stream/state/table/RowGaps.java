package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the ranges in which a subject has no index rows. The store scans over deleted rows until they are compacted.
 * Without this cache, if one old message remains on a work queue subject, each ack's search for the subject's last
 * message would scan the rows of all messages acked since. In memory only; dropping the cache changes no result. Not
 * thread-safe.
 */
final class RowGaps {
    private static final int KEPT_SUBJECTS = 1024;
    private static final int KEPT_PER_SUBJECT = 8;
    private static final long SUBJECT_BYTES = 500;

    /** A shorter gap is as fast to scan as to skip. */
    private static final long MIN_LENGTH = 32;

    /** Each subject's gaps, ascending and disjoint. */
    private final Map<Bytes, List<Gap>> gaps = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, List<Gap>> eldest) {
            return size() > KEPT_SUBJECTS;
        }
    };

    /** No block that starts in this range (inclusive) has a row. */
    record Gap(long from, long upTo) {
        /** Below all blocks. */
        static final Gap BOTTOM = new Gap(-1, -1);

        private long length() {
            return upTo - from + 1;
        }
    }

    /** The highest gap that starts at or below the sequence. */
    Gap below(Bytes subject, long sequence) {
        Gap found = Gap.BOTTOM;
        for (Gap gap : gaps.getOrDefault(subject, List.of())) {
            found = gap.from <= sequence ? gap : found;
        }
        return found;
    }

    /** Records that the subject's last row belongs to {@code block}, and that no row existed above {@code upTo}. */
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

    /** Records a new row of the subject. The block may be an old one into which messages were moved. */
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
