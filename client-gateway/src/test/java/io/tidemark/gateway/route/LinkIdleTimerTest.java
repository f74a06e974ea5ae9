package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkIdleTimerTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    /** A nanosecond clock may start at any value and overflow. */
    private static final long START = Long.MAX_VALUE - SECOND;

    private final LinkIdleTimer idleTimer = new LinkIdleTimer(START);

    @Test
    void aLargeFrameExtendsTheTimeoutAsForASlowConnection() {
        idleTimer.sends(50_000_000, START);

        assertThat(idleTimer.nanos(START + 40 * SECOND)).isNegative();
        idleTimer.heard(START + SECOND); // a response to something sent earlier
        assertThat(idleTimer.nanos(START + 54 * SECOND)).isEqualTo(4 * SECOND);
    }

    @Test
    void aFrameThatHasArrivedNoLongerExtendsTheTimeout() {
        idleTimer.sends(50_000_000, START);
        idleTimer.drained(START + SECOND);
        idleTimer.heard(START + 2 * SECOND);

        assertThat(idleTimer.nanos(START + 6 * SECOND)).isEqualTo(4 * SECOND);
    }

    /** The end of a message waits in the OS buffers, for a long time on a slow connection. */
    @Test
    void aWrittenFrameMayStillBeInFlight() {
        idleTimer.sends(50_000_000, START);
        idleTimer.drained(START + 45 * SECOND);
        assertThat(idleTimer.nanos(START + 50 * SECOND)).isNotPositive();

        idleTimer.sends(50_000_000, START);
        idleTimer.drained(START + 2 * SECOND);
        assertThat(idleTimer.nanos(START + 12 * SECOND)).isBetween(4 * SECOND, 5 * SECOND);
    }

    @Test
    void smallFramesDoNotExtendTheTimeout() {
        idleTimer.sends(100_000, START);

        assertThat(idleTimer.nanos(START + 5 * SECOND)).isEqualTo(5 * SECOND);
    }
}
