package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SpareFollowerBatchingTest {
    private int timers;
    private final SpareFollowerBatching batching = new SpareFollowerBatching(() -> timers++);

    @Test
    void aFollowerThatTheQuorumNeededIsNotDelayed() {
        batching.answered(true);
        batching.answered(false);

        assertThat(batching.holdsBack(1, 100)).isFalse();
        assertThat(timers).isZero();
    }

    @Test
    void aSpareFollowersEntriesAreSentAfterTheDelay() {
        batching.answered(true);
        assertThat(batching.holdsBack(1, 100)).isTrue();
        assertThat(batching.holdsBack(2, 100)).isTrue();
        assertThat(timers).isOne();

        batching.timeIsUp(true);

        assertThat(batching.holdsBack(2, 100)).isFalse();
        assertThat(batching.holdsBack(1, 100)).isTrue();
        assertThat(timers).isEqualTo(2);
    }

    @Test
    void manyOrLargeEntriesAreSentImmediately() {
        batching.answered(true);

        assertThat(batching.holdsBack(10, 100)).isFalse();
        assertThat(batching.holdsBack(1, 10_000)).isFalse();
    }
}
