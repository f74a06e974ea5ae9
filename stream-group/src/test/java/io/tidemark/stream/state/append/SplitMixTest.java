package io.tidemark.stream.state.append;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitMixTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 10, 64, 1000, 1_500_000_000, Integer.MAX_VALUE})
    void drawsTheSameNumbersAsBuildsOfFormat6(int bound) {
        for (long index = 0; index < 100; index++) {
            SplitMix own = new SplitMix(index << 20 ^ 5);
            SplittableRandom former = new SplittableRandom(index << 20 ^ 5);
            for (int draw = 0; draw < 3; draw++) {
                assertThat(own.nextInt(bound)).isEqualTo(former.nextInt(bound));
            }
        }
    }
}
