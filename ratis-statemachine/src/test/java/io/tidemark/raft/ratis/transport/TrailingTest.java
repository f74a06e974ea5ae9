package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TrailingTest {
    private int timers;
    private final Trailing trailing = new Trailing(() -> timers++);

    @Test
    void aFollowerThatWasNeededWaitsForNothing() {
        trailing.answered(true);
        trailing.answered(false);

        assertThat(trailing.holdsBack(1, 100)).isFalse();
        assertThat(timers).isZero();
    }

    @Test
    void aSpareFollowersEntriesLeaveWhenTheirTimeIsUp() {
        trailing.answered(true);
        assertThat(trailing.holdsBack(1, 100)).isTrue();
        assertThat(trailing.holdsBack(2, 100)).isTrue();
        assertThat(timers).isOne();

        trailing.timeIsUp(true);

        assertThat(trailing.holdsBack(2, 100)).isFalse();
        assertThat(trailing.holdsBack(1, 100)).isTrue();
        assertThat(timers).isEqualTo(2);
    }

    @Test
    void manyOrLargeEntriesLeaveAtOnce() {
        trailing.answered(true);

        assertThat(trailing.holdsBack(10, 100)).isFalse();
        assertThat(trailing.holdsBack(1, 10_000)).isFalse();
    }
}
