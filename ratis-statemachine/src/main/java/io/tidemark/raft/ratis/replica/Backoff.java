package io.tidemark.raft.ratis.replica;

import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff for retries, such as reopening a member that is down: the first attempt is immediate, and the
 * delay doubles while attempts keep failing.
 */
public final class Backoff {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The delay is reset after this long without an attempt. */
    private static final long SOUND_AFTER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private long pauseNanos = PAUSE_MIN_NANOS;
    private long triedAtNanos;
    private boolean tried;

    /** Whether the next attempt is due. If so, records that attempt as started. */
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
