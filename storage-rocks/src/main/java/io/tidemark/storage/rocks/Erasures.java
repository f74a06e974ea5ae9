package io.tidemark.storage.rocks;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * When the store's files are written anew, so that nothing that was deleted or overwritten stays in them. One rewrite serves all
 * requests before it, and rewrites take a hundredth of the time at most. Any thread.
 */
final class Erasures {
    static final long PAUSE_MIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int PAUSE_PER_DURATION = 100;

    private final RangeNumbers numbers;

    private long requests;
    private long served;
    private long pausesUntilNanos;

    Erasures(RangeNumbers numbers, long nowNanos) {
        this.numbers = numbers;
        requests = numbers.isErasureDue() ? 1 : 0;
        pausesUntilNanos = nowNanos;
    }

    synchronized void request() {
        if (requests == served) {
            numbers.noteErasureDue(true);
        }
        requests++;
    }

    /** The number of the last request, if a rewrite may begin for it now. */
    synchronized OptionalLong due(long nowNanos) {
        return requests > served && nowNanos - pausesUntilNanos >= 0 ? OptionalLong.of(requests) : OptionalLong.empty();
    }

    /** Returns how long the pause before the next rewrite is. */
    synchronized long done(long request, long beganNanos, long nowNanos) {
        if (request == requests) {
            numbers.noteErasureDue(false);
        }
        served = request;
        pausesUntilNanos = nowNanos + Math.max(PAUSE_MIN_NANOS, PAUSE_PER_DURATION * (nowNanos - beganNanos));
        return pausesUntilNanos - nowNanos;
    }

    /** A rewrite has failed, or can't begin. */
    synchronized void postpone(long nowNanos) {
        pausesUntilNanos = nowNanos + PAUSE_MIN_NANOS;
    }
}
