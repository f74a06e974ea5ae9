package io.tidemark.gateway.backup;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** A sparse set of the sequences of deleted messages: one bit each, in pages. Not thread-safe. */
final class SequenceSet {
    private static final int PAGE_BITS = 10;
    private static final int IN_PAGE = (1 << PAGE_BITS) - 1;

    private final Map<Long, BitSet> pages = new HashMap<>();

    private final ReaderMemory kept;

    SequenceSet(ReaderMemory kept) {
        this.kept = kept;
    }

    void add(long sequence) throws BackupException {
        if (!pages.containsKey(sequence >>> PAGE_BITS)) {
            kept.add((IN_PAGE + 1) / Byte.SIZE);
        }
        pages.computeIfAbsent(sequence >>> PAGE_BITS, page -> new BitSet()).set((int) sequence & IN_PAGE);
    }

    boolean contains(long sequence) {
        BitSet page = pages.get(sequence >>> PAGE_BITS);
        return page != null && page.get((int) sequence & IN_PAGE);
    }
}
