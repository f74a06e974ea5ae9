package io.tidemark.raft.ratis.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A guard that admits short tasks concurrently while it is open. A task never blocks on a shut gate; it is rejected.
 * Thread-safe.
 */
public final class Gate {
    /**
     * The wait is bounded because the thread that shuts the gate may be one of the tasks, or hold a lock that a task
     * needs.
     */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicInteger shutBy = new AtomicInteger();

    /** Returns false if the gate is shut; otherwise the caller must call {@link #leave}. */
    public boolean enter() {
        inside.incrementAndGet();
        if (shutBy.get() > 0) {
            leave();
            return false;
        }
        return true;
    }

    public void leave() {
        inside.decrementAndGet();
    }

    /** Runs the task and returns its result. Returns false without running it if the gate is shut. */
    public boolean pass(BooleanSupplier task) {
        if (!enter()) {
            return false;
        }
        try {
            return task.getAsBoolean();
        } finally {
            leave();
        }
    }

    /** Rejects new tasks until {@link #open}, and waits up to a second for running tasks to finish. */
    public void shut() {
        shutBy.incrementAndGet();
        long beganNanos = System.nanoTime();
        while (inside.get() > 0 && System.nanoTime() - beganNanos < TIMEOUT_NANOS) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Undoes one {@link #shut}. */
    public void open() {
        shutBy.decrementAndGet();
    }
}
