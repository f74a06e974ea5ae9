package io.tidemark.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FlushScheduleTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MB = 1 << 20;

    private final FlushSchedule times = new FlushSchedule(0);

    @Test
    void aBurstIsFlushedOnceItHasEnded() {
        assertThat(times.isDue(100, 0, 20 * MB, SECOND)).isFalse();
        assertThat(times.isDue(200, 0, 40 * MB, 2 * SECOND)).isFalse();
        assertThat(times.isDue(201, 0, 40 * MB + 100, 3 * SECOND)).isTrue();

        times.flushed(40 * MB, 3 * SECOND);

        assertThat(times.isDue(1, 0, 40 * MB + 100, 4 * SECOND)).isFalse();
    }

    @Test
    void aLargeBacklogIsFlushedWhileWritesContinue() {
        assertThat(times.isDue(100, 0, 65 * MB, SECOND)).isTrue();
    }

    @Test
    void manyEntriesAreFlushedHoweverSmall() {
        assertThat(times.isDue(20_001, 0, MB, SECOND)).isTrue();
    }

    @Test
    void fewEntriesAreFlushedAfterAMinuteAndAnIdleStoreNever() {
        assertThat(times.isDue(1, 0, 100, 59 * SECOND)).isFalse();
        assertThat(times.isDue(1, 0, 100, 61 * SECOND)).isTrue();
        assertThat(times.isDue(0, 0, 100, 62 * SECOND)).isFalse();
    }
}
