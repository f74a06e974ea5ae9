package io.tidemark.raft.ratis.replica;

import java.util.concurrent.TimeUnit;

/** When something is tried again, such as opening a member that is down: soon, then after pauses that double while it keeps failing. */
public final class Backoff {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After that long without an attempt, the next failure is another one. */
    private static final long SOUND_AFTER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private long pauseNanos = PAUSE_MIN_NANOS;
    private long triedAtNanos;
    private boolean tried;

    /** Whether it's time for the next attempt; if so, that one has begun. */
    public synchronized boolean begin(long nowNanos) {
        long sinceNanos = nowNanos - triedAtNanos;
        if (tried && sinceNanos < pauseNanos) {
            return false;
        }
        pauseNanos =
                !tried || sinceNanos > SOUND_AFTER_NANOS ? PAUSE_MIN_NANOS : Math.min(PAUSE_MAX_NANOS, 2 * pauseNanos);
        tried = true;
        triedAtNanos = nowNanos;
        return true;
    }
}
