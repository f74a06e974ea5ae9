package io.tidemark.cluster.seeded;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** The random choices of one seed. */
final class Dice {
    private final Random random;

    Dice(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong()); // Random's first values for close seeds are alike.
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    /** Both bounds are inclusive. */
    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    int oneOf(int... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** At most {@code count} of the values, in random order. */
    <T> List<T> some(List<T> values, int count) {
        List<T> shuffled = new ArrayList<>(values);
        Collections.shuffle(shuffled, random);
        return List.copyOf(shuffled.subList(0, Math.min(count, shuffled.size())));
    }
}
