package io.tidemark.stream.leader;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Requests that wait for an incremental removal to finish before they read the stream's counts. The counts follow the
 * removal step by step, because counting the hidden messages would cost as much as removing them. Owned by the leader's
 * thread.
 */
final class AwaitedCounts {
    /**
     * Enough to remove a few hundred thousand messages, and well within the timeouts of clients and monitoring
     * endpoints.
     */
    private static final long MAX_WAIT_NANOS = 1_000_000_000L;

    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    private record Wait(long untilNanos, Runnable then) {}

    void add(long nowNanos, Runnable then) {
        waits.add(new Wait(nowNanos + MAX_WAIT_NANOS, then));
    }

    /** Completes all waits if no messages are hidden any more, and otherwise those that have timed out. */
    void advance(BooleanSupplier hidesSome, long nowNanos) {
        boolean isRemoving = !waits.isEmpty() && hidesSome.getAsBoolean();
        while (!waits.isEmpty() && (!isRemoving || waits.element().untilNanos <= nowNanos)) {
            waits.remove().then.run();
        }
    }

    long nextDeadlineNanos() {
        return waits.isEmpty() ? Long.MAX_VALUE : waits.element().untilNanos;
    }
}
