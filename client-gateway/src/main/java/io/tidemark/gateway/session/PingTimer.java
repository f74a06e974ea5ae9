package io.tidemark.gateway.session;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.gateway.session.limit.SessionLimits;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends PINGs to an idle client and detects a stale connection. Owned by the event loop. */
final class PingTimer {
    private static final long FIRST_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long RTT_AGE_NANOS = Duration.ofHours(1).toNanos();

    private final EventLoop loop;
    private final long intervalNanos;
    private final int maxOut;
    private final LongSupplier nanoTime;
    private final Runnable sendPing;
    private final Runnable onStale;
    private @Nullable ScheduledFuture<?> next;
    private boolean isLoggedIn;
    private boolean pingsWhileActive;
    private int out;
    private long sentAt;
    private long rttNanos;
    private long activeAt;

    PingTimer(EventLoop loop, SessionLimits limits, LongSupplier nanoTime, Runnable sendPing, Runnable onStale) {
        this.loop = loop;
        this.intervalNanos = limits.times().pingInterval().toNanos();
        this.maxOut = limits.maxPingsOut();
        this.nanoTime = nanoTime;
        this.sendPing = sendPing;
        this.onStale = onStale;
    }

    /**
     * Starts the timer, although the client's CONNECT may still arrive. The first PING waits a full interval, because a
     * client expects no PING before its first PONG.
     */
    void start() {
        if (next == null) {
            schedule(intervalNanos);
        }
    }

    /** Schedules the first PING after login early, to measure the round-trip time. */
    void loggedIn() {
        if (!isLoggedIn) {
            isLoggedIn = true;
            stop();
            long first = Math.min(intervalNanos, FIRST_NANOS);
            schedule(first + ThreadLocalRandom.current().nextLong(Math.max(1, first / 5)));
        }
    }

    /** Sends PINGs even while data arrives, to detect a connection that works in only one direction. */
    void pingWhileActive() {
        pingsWhileActive = true;
    }

    void stop() {
        if (next != null) {
            next.cancel(false);
        }
    }

    /** Records that the client has sent data. */
    void active() {
        activeAt = nanoTime.getAsLong();
    }

    /** Records a PONG. Returns the latest round-trip time in nanoseconds, or 0 if none has been measured. */
    long pong() {
        if (out > 0) {
            rttNanos = Math.max(1, nanoTime.getAsLong() - sentAt);
        }
        out = 0;
        return rttNanos;
    }

    private void schedule(long delayNanos) {
        next = loop.schedule(this::fire, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void fire() {
        long now = nanoTime.getAsLong();
        boolean needsRtt = rttNanos == 0 || now - sentAt > RTT_AGE_NANOS;
        if (pingsWhileActive || needsRtt || now - activeAt >= intervalNanos) {
            if (out + 1 > maxOut) {
                onStale.run();
                return;
            }
            out++;
            sentAt = now;
            sendPing.run();
        }
        schedule(intervalNanos);
    }
}
