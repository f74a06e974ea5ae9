package io.tidemark.raft.ratis.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ElectionTimeoutTest {
    private static final long MILLI = 1_000_000;

    private final ElectionTimeout time = new ElectionTimeout();

    @Test
    void twoSlowSyncsInARowRaiseTheTimeoutAndAFastOneResetsIt() {
        time.synced(300 * MILLI);
        assertThat(time.millis(0)).isZero();

        time.synced(300 * MILLI);
        assertThat(time.millis(0)).isEqualTo(1200);

        time.synced(MILLI);
        assertThat(time.millis(0)).isEqualTo(4);
    }

    /** With five voters, every successful pre-vote is followed by fast answers that count as late. */
    @Test
    void theSlowestLateVoteCountsForTenSeconds() {
        time.lateVote(2000 * MILLI, 0);
        time.lateVote(MILLI, 1000 * MILLI);

        assertThat(time.millis(9000 * MILLI)).isEqualTo(2000);
        assertThat(time.millis(10_000 * MILLI)).isZero();
    }
}
