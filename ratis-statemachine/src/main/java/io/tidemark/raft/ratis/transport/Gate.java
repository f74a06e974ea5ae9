package io.tidemark.raft.ratis.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets short tasks through side by side while nobody has shut it. A task never waits at it: it is turned away. Any thread. */
public final class Gate {
    /** Who shuts the gate may be one of the tasks, or hold what one of them needs. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicInteger shutBy = new AtomicInteger();

    /** False where the gate is shut; else {@link #leave} has to follow. */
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

    /** What the task returns; false where the gate is shut, and it hasn't run. */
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

    /** Turns tasks away until {@link #open}, and waits up to a second for those that are inside. */
    public void shut() {
        shutBy.incrementAndGet();
        long beganNanos = System.nanoTime();
        while (inside.get() > 0 && System.nanoTime() - beganNanos < TIMEOUT_NANOS) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Takes back one {@link #shut}. */
    public void open() {
        shutBy.decrementAndGet();
    }
}
