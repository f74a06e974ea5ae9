package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SilenceTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    /** Clocks may begin anywhere, and pass their end. */
    private static final long START = Long.MAX_VALUE - SECOND;

    private final LinkIdleTimer silence = new LinkIdleTimer(START);

    @Test
    void aLargeFrameHasTheTimeOfASlowConnection() {
        silence.sends(50_000_000, START);

        assertThat(silence.nanos(START + 40 * SECOND)).isNegative();
        silence.heard(START + SECOND); // of what had left before
        assertThat(silence.nanos(START + 54 * SECOND)).isEqualTo(4 * SECOND);
    }

    @Test
    void whatHasArrivedGivesNoTimeAnyMore() {
        silence.sends(50_000_000, START);
        silence.drained(START + SECOND);
        silence.heard(START + 2 * SECOND);

        assertThat(silence.nanos(START + 6 * SECOND)).isEqualTo(4 * SECOND);
    }

    /** The end of a message waits in the system's buffers, and on a slow connection for long. */
    @Test
    void whatHasLeftMayStillBeOnItsWay() {
        silence.sends(50_000_000, START);
        silence.drained(START + 45 * SECOND);
        assertThat(silence.nanos(START + 50 * SECOND)).isNotPositive();

        silence.sends(50_000_000, START);
        silence.drained(START + 2 * SECOND);
        assertThat(silence.nanos(START + 12 * SECOND)).isBetween(4 * SECOND, 5 * SECOND);
    }

    @Test
    void smallFramesGiveNone() {
        silence.sends(100_000, START);

        assertThat(silence.nanos(START + 5 * SECOND)).isEqualTo(5 * SECOND);
    }
}
