package io.tidemark.stream.leader.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentRemovalsTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theHighestSequenceRemovedSinceAnyPointIsKnown(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RecentRemovals removals = new RecentRemovals();
        List<Long> all = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            long last = 1L + random.nextInt(100);
            removals.add(last, last);
            all.add(last);
            int seen = random.nextInt(all.size() + 1);
            assertThat(removals.lastSince(seen))
                    .isEqualTo(all.subList(seen, all.size()).stream()
                            .max(Long::compare)
                            .orElse(0L));
        }
    }

    @Test
    void oldRemovalsAreNeverForgottenButMayBeReportedAsNewer() {
        RecentRemovals removals = new RecentRemovals();
        for (int i = 1000; i > 0; i--) {
            removals.add(i, i);
        }
        assertThat(removals.lastSince(0)).isEqualTo(1000);
        assertThat(removals.lastSince(500)).isGreaterThanOrEqualTo(500);
        assertThat(removals.lastSince(1000)).isZero();
    }
}
