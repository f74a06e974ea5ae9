package io.tidemark.stream.leader;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Who waits for a removal in steps before it reads the stream's counts, which follow those steps: counting what is hidden would
 * cost as much as removing it. Owned by the leader's thread.
 */
final class AwaitedCounts {
    /** Enough for some hundred thousand messages, and well within the time that clients and monitoring pages wait. */
    private static final long MAX_WAIT_NANOS = 1_000_000_000L;

    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    private record Wait(long untilNanos, Runnable then) {}

    void add(long nowNanos, Runnable then) {
        waits.add(new Wait(nowNanos + MAX_WAIT_NANOS, then));
    }

    /** Ends all waits where nothing is hidden any more, and else those whose time is over. */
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
