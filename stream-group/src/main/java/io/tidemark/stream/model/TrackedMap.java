package io.tidemark.stream.model;

import java.util.Set;
import java.util.TreeSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * An immutable sorted map that tracks its recent changes. Each update returns a new map that shares most of its
 * structure with this one, and readers can find the changed keys without comparing every entry.
 */
public final class TrackedMap<K extends Comparable<? super K>, V> extends MapView<K, V> {
    /** The number of changes tracked. A reader that is further behind must check every entry. */
    private static final int MAX_KNOWN = 32;

    private final PSortedMap<K, V> entries;
    private final PSortedMap<Long, Step<K>> steps;
    /** The total number of changes. */
    private final long number;
    /** An identity token for this version of the map. */
    private final Object state = new Object();

    /** One change: the version before the change, and the changed key. */
    private record Step<K>(Object before, K key) {}

    private TrackedMap(PSortedMap<K, V> entries, PSortedMap<Long, Step<K>> steps, long number) {
        super(entries);
        this.entries = entries;
        this.steps = steps;
        this.number = number;
    }

    public static <K extends Comparable<? super K>, V> TrackedMap<K, V> empty() {
        return new TrackedMap<>(TreePMap.<K, V>empty(), TreePMap.empty(), 0);
    }

    public TrackedMap<K, V> with(K key, V value) {
        return changed(entries.plus(key, value), key);
    }

    public TrackedMap<K, V> without(K key) {
        return entries.containsKey(key) ? changed(entries.minus(key), key) : this;
    }

    private TrackedMap<K, V> changed(PSortedMap<K, V> next, K key) {
        PSortedMap<Long, Step<K>> known = steps.plus(number, new Step<>(state, key));
        return new TrackedMap<>(next, known.size() > MAX_KNOWN ? known.minus(known.firstKey()) : known, number + 1);
    }

    /** The keys whose entries may differ from an earlier map, including added and removed keys. */
    public Set<K> since(TrackedMap<K, V> earlier) {
        if (earlier.state == state) {
            return Set.of();
        }
        Set<K> changed = new TreeSet<>();
        Step<K> first = steps.get(earlier.number);
        if (first != null && first.before == earlier.state) {
            steps.tailMap(earlier.number).values().forEach(step -> changed.add(step.key));
        } else {
            changed.addAll(entries.keySet());
            changed.addAll(earlier.entries.keySet());
        }
        return changed;
    }
}
