package io.tidemark.stream.state.consumer;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * Who has something in a {@link SequenceMap} of their own, by sequence: finds those whom a message concerns without asking
 * all others. One thread.
 */
public final class SequenceHolders<T> {
    private final TreeMap<Long, Set<T>> byPage = new TreeMap<>();

    void hold(long page, T holder) {
        byPage.computeIfAbsent(page, unused -> new LinkedHashSet<>(4)).add(holder);
    }

    void release(long page, T holder) {
        Set<T> holders = byPage.get(page);
        if (holders != null && holders.remove(holder) && holders.isEmpty()) {
            byPage.remove(page);
        }
    }

    /** The holders of something between two sequences, and some that have it close by. */
    public Set<T> near(long first, long last) {
        Set<T> found = new LinkedHashSet<>();
        byPage.subMap(SequenceMap.firstOf(first), true, last, true).values().forEach(found::addAll);
        return found;
    }
}
