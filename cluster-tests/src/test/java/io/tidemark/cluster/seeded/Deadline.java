package io.tidemark.cluster.seeded;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The moment at which a fault or a wait ends. */
record Deadline(long nanos) {
    static final Deadline PASSED = in(0);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    static Deadline in(long millis) {
        return new Deadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    long remainingNanos() {
        return nanos - System.nanoTime();
    }

    boolean isAhead() {
        return remainingNanos() > 0;
    }

    /** Blocks until this moment. An interrupt ends the wait and stays set. */
    void await() {
        awaitWhile(() -> true);
    }

    /** Like {@link #await}, but only while the condition holds. */
    void awaitWhile(BooleanSupplier condition) {
        while (isAhead() && !Thread.currentThread().isInterrupted() && condition.getAsBoolean()) {
            LockSupport.parkNanos(Math.min(POLL_NANOS, remainingNanos()));
        }
    }
}
