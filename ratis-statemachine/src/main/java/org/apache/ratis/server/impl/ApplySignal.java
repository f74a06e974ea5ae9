package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the thread that applies a group's entries. Ratis' own signal (3.3.0) is lost if it comes just before the wait, which
 * delays an entry by the 100 ms after which that thread polls. This one is kept, so nothing has to poll.
 */
final class ApplySignal extends AwaitForSignal {
    private static final Field SIGNAL = PrivateFields.field(StateMachineUpdater.class, "awaitForSignal");

    private final Semaphore signals = new Semaphore(0);

    ApplySignal(Object name) {
        super(name);
    }

    static void install(StateMachineUpdater updater) {
        AwaitForSignal former = (AwaitForSignal) PrivateFields.value(SIGNAL, updater);
        PrivateFields.set(SIGNAL, updater, new ApplySignal(updater));
        former.signal();
    }

    /** Waits a hundred times as long as it is asked to. */
    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean isSignalled = signals.tryAcquire(100 * time, unit);
        return signals.drainPermits() > 0 || isSignalled;
    }

    @Override
    public void signal() {
        signals.release();
    }
}
