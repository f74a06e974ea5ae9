package io.tidemark.stream.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tracked map with a plain one. */
final class TrackedMapTest {
    private static final int ENTRIES = 1000;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theDifferenceFromEachEarlierMapIsKnown(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<TrackedMap<Integer, Integer>> all = new ArrayList<>(List.of(TrackedMap.empty()));
        for (int step = 0; step < 300; step++) {
            // Some maps branch off a map that already has successors.
            int back = random.nextInt(4) == 0 ? random.nextInt(Math.min(all.size(), 5)) : 0;
            TrackedMap<Integer, Integer> before = all.get(all.size() - 1 - back);
            int key = random.nextInt(50);
            TrackedMap<Integer, Integer> next = random.nextInt(3) == 0 ? before.without(key) : before.with(key, step);

            Map<Integer, Integer> naive = new TreeMap<>(before);
            if (next.containsKey(key)) {
                naive.put(key, next.get(key));
            } else {
                naive.remove(key);
            }
            assertThat(next).isEqualTo(naive);
            all.forEach(earlier -> assertThat(next.since(earlier)).containsAll(different(earlier, next)));
            assertThat(next.since(before)).isSubsetOf(key);
            all.add(next);
        }
    }

    @Test
    void aFewChangesAreFoundWithoutScanningEveryEntry() {
        TrackedMap<Integer, Integer> map = TrackedMap.empty();
        for (int i = 0; i < ENTRIES; i++) {
            map = map.with(i, i);
        }
        TrackedMap<Integer, Integer> later = map.with(5, 0).without(7).with(ENTRIES, 0);

        assertThat(later.since(map)).containsExactly(5, 7, ENTRIES);
        assertThat(later.since(later)).isEmpty();
    }

    private static Set<Integer> different(Map<Integer, Integer> one, Map<Integer, Integer> other) {
        Set<Integer> keys = new HashSet<>(one.keySet());
        keys.addAll(other.keySet());
        keys.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
        return keys;
    }
}
