package io.tidemark.raft.ratis;

import static io.tidemark.raft.ratis.TestGroup.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.ratis.proto.ClockReading;
import io.tidemark.raft.ratis.time.ClusterClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class ClusterClockTest {
    private static final long EPOCH = Duration.ofDays(20_000).toNanos();
    private static final long MONTH = Duration.ofDays(30).toNanos();
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private long monotonic = 7;
    private long error;
    private ClusterClock clock = start();

    private ClusterClock start() {
        return new ClusterClock(() -> EPOCH + monotonic + error, () -> monotonic);
    }

    private void hear(String peer, long itsError) {
        clock.heard(peer, reading(itsError).build(), monotonic);
    }

    private ClockReading.Builder reading(long itsError) {
        return ClockReading.newBuilder().setWallNanos(EPOCH + monotonic + itsError);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            monotonic += SECOND;
            clock.review();
        }
    }

    private long clockError() {
        return clock.nowNanos() - EPOCH - monotonic;
    }

    @Test
    void aJumpOfOneClockAmongThreeIsNeverUsed() {
        for (long jump : List.of(MONTH, -MONTH)) {
            error = jump;
            assertThat(clockError()).isZero();
            for (int i = 0; i < 30; i++) {
                hear("b", 0);
                hear("c", 0);
                pass(5);
                assertThat(clockError()).isZero();
            }
        }
    }

    @Test
    void ofTwoClocksTheOneThatHasNotJumpedIsUsed() {
        hear("b", 0);
        for (int i = 0; i < 60; i++) {
            error = i < 30 ? MONTH : 0;
            hear("b", i < 30 ? 0 : -MONTH);
            pass(5);
            assertThat(clockError()).isZero();
        }
    }

    @Test
    void aJumpOfAllClocksIsFollowed() {
        hear("b", 0);
        hear("c", 0);

        error = MONTH;
        hear("b", MONTH);

        assertThat(clockError()).isEqualTo(MONTH);
    }

    @Test
    void aNodeAloneFollowsAJumpAfterAMinute() {
        error = MONTH;
        pass(59);
        assertThat(clockError()).isZero();

        pass(3);

        assertThat(clockError()).isEqualTo(MONTH);
    }

    @Test
    void aNodeThatLosesTheOthersDoesNotReturnToItsWrongClock() {
        hear("b", 0);
        hear("c", 0);
        error = MONTH;

        pass(300);

        assertThat(clockError()).isZero();
        assertThat(clock.read().getAgreedNanos()).isEqualTo(EPOCH + monotonic);
    }

    @Test
    void aNodeThatStartsWithAWrongClockTakesTheOthersTime() {
        for (long wrong : List.of(MONTH, -MONTH)) {
            error = wrong;
            clock = start();
            assertThat(clock.isUsable()).isFalse();

            clock.heard("b", reading(0).setAgreedNanos(EPOCH + monotonic).build(), monotonic);

            assertThat(clock.isUsable()).isTrue();
            assertThat(clockError()).isZero();
        }
    }

    @Test
    void twoNodesThatStartTogetherTakeTheEarlierClock() {
        error = MONTH;
        clock = start();

        hear("b", 0);

        assertThat(clockError()).isZero();
    }

    @Test
    void ofTwoNodesThatStartTogetherTheOneBeforeTheLastEntryIsWrong() {
        for (long own : List.of(0L, -MONTH)) {
            error = own;
            clock = start();

            hear("b", -MONTH - own);
            clock.sawEntry(EPOCH - 60 * SECOND);

            assertThat(clockError()).isZero();
            assertThat(clock.read().getAgreedNanos())
                    .as("a guess isn't passed on")
                    .isZero();
        }
    }

    @Test
    void anAnswerOfAnEarlierBuildConfirmsNoClock() {
        clock.heard("b", ClockReading.getDefaultInstance(), monotonic);

        assertThat(clock.isUsable()).isTrue();
        assertThat(clock.read().getAgreedNanos()).isZero();
    }

    @Test
    void aReadingThatWasLongInFlightIsIgnored() {
        long askedAt = monotonic;
        ClockReading old = reading(0).build();
        pass(20);

        clock.heard("b", old, askedAt);
        clock.heard("c", old, askedAt);

        assertThat(clockError()).isZero();
    }

    @Test
    void aLeaderWhoseClockJumpsStampsTheClustersTime(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, 3).form()) {
            TestNode leader = group.leader();

            leader.clockErrorNanos = MONTH;
            long number = group.put();

            Await.until(() -> leader.count(ID) == number, group::states);
            assertThat(logTime(leader) - TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()))
                    .isBetween(-60 * SECOND, 3 * SECOND);
        }
    }

    @Test
    void logTimeAheadOfAllClocksKeepsAdvancing(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, 1)) {
            TestNode node = group.nodes.get(0);
            node.close();
            node.clockErrorNanos = MONTH;
            node.open();
            group.form();
            node.close();
            node.clockErrorNanos = 0;
            node.open().start(ID, group.peers);
            group.put();
            long first = logTime(node);

            Await.until(() -> group.put() > 0 && logTime(node) - first > SECOND / 10, () -> logTime(node) - first);
        }
    }

    private static long logTime(TestNode node) {
        return ((RatisGroup<?, ?, ?>) node.group(ID)).machine().applied().timeNanos();
    }
}
