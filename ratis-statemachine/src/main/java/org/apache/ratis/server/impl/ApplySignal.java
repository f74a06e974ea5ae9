package org.apache.ratis.server.impl;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * What the thread that applies a group's entries waits for. Ratis' own signal (3.3.0) is lost where it comes a moment too early,
 * so the thread looks ten times a second, in every idle group. This one is kept, and the thread rests while all is applied.
 * While it waits, another thread may {@linkplain #standIn stand in} for it.
 */
final class ApplySignal extends AwaitForSignal {
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final BooleanSupplier isAllApplied;
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private final AtomicReference<@Nullable Runnable> errand = new AtomicReference<>();

    /** Held by who may apply: from its first wait on by the thread, but for its waits, and beyond its end. */
    private final ReentrantLock turn = new ReentrantLock();

    /** Of a stand-in. Guarded by the turn. */
    private @Nullable Throwable failure;

    private volatile @Nullable Thread waiter;
    private volatile boolean isResting;

    /** @param isAllApplied whether the log holds no entry behind the last applied one, committed or not */
    ApplySignal(Object name, BooleanSupplier isAllApplied) {
        super(name);
        this.isAllApplied = isAllApplied;
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        waiter = Thread.currentThread();
        isResting = true; // before the look: who commits behind it sees this
        isResting = isAllApplied.getAsBoolean();
        if (turn.isHeldByCurrentThread()) {
            turn.unlock();
        }
        if (!isSignalled.get()) {
            LockSupport.parkNanos(this, isResting ? REST_NANOS : unit.toNanos(time));
        }
        turn.lock();
        isResting = false;
        if (failure != null) {
            throw new IllegalStateException("applying has failed on another thread", failure);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        boolean wasSignalled = isSignalled.getAndSet(false);
        Runnable next = errand.getAndSet(null);
        if (next != null) {
            next.run();
        }
        return wasSignalled;
    }

    /**
     * Does the thread's work on the caller's, unless the thread is awake or has ended. What the work throws, the thread throws
     * when it is over, as if it had failed itself.
     *
     * @return false where the work wasn't begun
     */
    boolean standIn(Runnable work) {
        if (waiter == null || !turn.tryLock()) {
            return false;
        }
        try {
            if (failure != null) {
                return false;
            }
            work.run();
        } catch (RuntimeException | Error e) {
            failure = e;
            signal();
        } finally {
            turn.unlock();
        }
        return true;
    }

    /** Wakes the thread, which runs the errand once it has applied all that is committed. Replaces one that hasn't run yet. */
    void signal(Runnable next) {
        errand.set(next);
        signal();
    }

    @Override
    public void signal() {
        if (!isSignalled.getAndSet(true)) {
            LockSupport.unpark(waiter);
        }
    }

    /** Makes sure that the thread looks within its usual time. */
    void endRest() {
        if (isResting) {
            signal();
        }
    }
}
