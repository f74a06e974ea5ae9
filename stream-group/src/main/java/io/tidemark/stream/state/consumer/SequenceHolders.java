package io.tidemark.stream.state.consumer;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * An index from sequence pages to the owners of the {@link SequenceMap}s that have entries there. Finds the owners
 * affected by a message without checking every map. Not thread-safe.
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

    /** The holders with entries between two sequences. May include holders with entries elsewhere in the same pages. */
    public Set<T> near(long first, long last) {
        Set<T> found = new LinkedHashSet<>();
        byPage.subMap(SequenceMap.firstOf(first), true, last, true).values().forEach(found::addAll);
        return found;
    }
}
