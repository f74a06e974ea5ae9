package io.tidemark.stream.state.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SequenceHoldersTest {
    private final SequenceHolders<Integer> holders = new SequenceHolders<>();
    private final List<SequenceMap<String>> maps = new ArrayList<>();

    private void holders(int count) {
        for (int i = 0; i < count; i++) {
            SequenceMap<String> map = new SequenceMap<>();
            map.showIn(holders, i);
            maps.add(map);
        }
    }

    @Test
    void aMessageMatchesFewOfThousandsOfHolders() {
        holders(10_000);
        for (int i = 0; i < maps.size(); i++) {
            maps.get(i).put(i + 1, "");
        }

        assertThat(holders.near(5000, 5000)).contains(4999).hasSizeLessThanOrEqualTo(SequenceMap.PAGE);
        assertThat(holders.near(20_000, 30_000)).isEmpty();
    }

    @Test
    void existingSequencesAreRegisteredAndAHiddenHolderIsNotFound() {
        SequenceMap<String> map = new SequenceMap<>();
        map.put(7, "");
        map.showIn(holders, 1);
        assertThat(holders.near(7, 7)).containsExactly(1);

        map.hide();
        map.put(1000, "");

        assertThat(holders.near(1, 2000)).isEmpty();
    }

    /** Every holder with a sequence in the range is found, and no holder without a nearby sequence is. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theHoldersAreThoseOfTheMaps(long seed) {
        holders(5);
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 3000; step++) {
            SequenceMap<String> map = maps.get(random.nextInt(maps.size()));
            long sequence = random.nextInt(2000);
            switch (random.nextInt(5)) {
                case 0, 1 -> map.put(sequence, "");
                case 2, 3 -> map.remove(sequence);
                default -> map.removeBetween(sequence, sequence + random.nextInt(300));
            }
            long first = random.nextInt(2000);
            long last = first + random.nextInt(300);
            assertThat(holders.near(first, last)).containsAll(with(first, last));
            assertThat(with(first - SequenceMap.PAGE, last + SequenceMap.PAGE)).containsAll(holders.near(first, last));
        }
    }

    private List<Integer> with(long first, long last) {
        return IntStream.range(0, maps.size())
                .filter(i -> !maps.get(i).between(first, last).isEmpty())
                .boxed()
                .toList();
    }
}
