package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes a group's apply thread. In Ratis 3.3.0 a signal that arrives just before the wait is lost, which delays an
 * entry until that thread's next poll, 100 ms later. This replacement remembers signals, so polling isn't needed.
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

    /** Waits a hundred times the requested time. */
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
