package io.tidemark.storage.rocks;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the rewrites of the store's files that physically erase deleted and overwritten data. One rewrite serves
 * all earlier requests, and rewrites take at most 1% of the time. Thread-safe.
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

    /** The number of the latest request, if a rewrite is pending and may start now. */
    synchronized OptionalLong due(long nowNanos) {
        return requests > served && nowNanos - pausesUntilNanos >= 0 ? OptionalLong.of(requests) : OptionalLong.empty();
    }

    /** Records a finished rewrite and returns the pause before the next one, in nanoseconds. */
    synchronized long done(long request, long beganNanos, long nowNanos) {
        if (request == requests) {
            numbers.noteErasureDue(false);
        }
        served = request;
        pausesUntilNanos = nowNanos + Math.max(PAUSE_MIN_NANOS, PAUSE_PER_DURATION * (nowNanos - beganNanos));
        return pausesUntilNanos - nowNanos;
    }

    /** Delays the next attempt after a rewrite has failed or couldn't start. */
    synchronized void postpone(long nowNanos) {
        pausesUntilNanos = nowNanos + PAUSE_MIN_NANOS;
    }
}
