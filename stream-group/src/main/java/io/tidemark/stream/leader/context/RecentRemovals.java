package io.tidemark.stream.leader.context;

import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * A summary of recent message removals, for consumers that check only when they count: it gives the highest sequence
 * removed since their last count. Single-threaded.
 */
public final class RecentRemovals {
    /** Beyond this many, the oldest removals are merged with their successors. */
    private static final int MAX_KEPT = 64;

    /** More than any stream holds; a purge may name far more sequences. */
    private static final long MAX_COUNTED = 1L << 40;

    /** In descending order of sequence: a removal that reaches higher supersedes the earlier ones. */
    private final ArrayDeque<Removal> removals = new ArrayDeque<>();

    private long count;
    private long sequences;

    private record Removal(long number, long last) {}

    void add(long first, long last) {
        count++;
        sequences += Math.min(last - first + 1, MAX_COUNTED);
        while (!removals.isEmpty() && removals.getLast().last() <= last) {
            removals.removeLast();
        }
        removals.addLast(new Removal(count, last));
        if (removals.size() > MAX_KEPT) {
            Removal oldest = removals.removeFirst();
            Removal next = removals.removeFirst();
            removals.addFirst(new Removal(next.number(), oldest.last()));
        }
    }

    /** The total number of removals. */
    public long count() {
        return count;
    }

    /**
     * The total number of sequences that removals have covered. The difference between two readings is an upper bound
     * on the messages removed between them.
     */
    public long sequences() {
        return sequences;
    }

    /**
     * An upper bound on the highest sequence removed after the first {@code seen} removals; 0 if there were no more.
     */
    public long lastSince(long seen) {
        long last = 0;
        Iterator<Removal> latest = removals.descendingIterator();
        while (latest.hasNext()) {
            Removal removal = latest.next();
            if (removal.number() <= seen) {
                return last;
            }
            last = removal.last();
        }
        return last;
    }
}
