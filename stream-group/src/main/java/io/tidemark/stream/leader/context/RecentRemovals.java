package io.tidemark.stream.leader.context;

import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * Which messages went lately, for consumers that ask only when they count: up to which sequence something was removed since
 * they counted last. One thread.
 */
public final class RecentRemovals {
    /** Older ones are taken together with their successors. */
    private static final int MAX_KEPT = 64;

    /** More than any stream holds; a purge may name far more sequences. */
    private static final long MAX_COUNTED = 1L << 40;

    /** Later ones go to lower sequences: one that goes higher makes those before it superfluous. */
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

    /** How many there were. */
    public long count() {
        return count;
    }

    /** How many sequences they have covered; the difference of two answers bounds how many messages went between them. */
    public long sequences() {
        return sequences;
    }

    /** The highest sequence that was removed after the first {@code seen}, or a higher one; 0 where none was. */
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
