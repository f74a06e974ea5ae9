package io.tidemark.stream.leader.desired;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Requests that wait until a stream's log holds what the meta group wants. That may never be, as in a stream that has stopped:
 * so only so many wait, and only so long. Owned by the leader's thread.
 */
public final class ReconcileWaiters {
    static final int MAX_WAITING = 10_000;

    /** Longer than a change waits for a sweep, and shorter than a gateway waits for an info. */
    static final long MAX_WAIT_NANOS = 3_000_000_000L;

    /** In the order of their deadlines. */
    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    private record Wait(long revision, long untilNanos, Runnable then, Runnable turnedAway) {}

    /** One of the two is run, once. */
    public void add(long revision, long nowNanos, Runnable then, Runnable turnedAway) {
        if (waits.size() < MAX_WAITING) {
            waits.add(new Wait(revision, nowNanos + MAX_WAIT_NANOS, then, turnedAway));
        } else {
            turnedAway.run();
        }
    }

    /** Lets those go on, in order, that wait for no more than this revision. */
    void release(long revision) {
        List<Wait> over =
                waits.stream().filter(wait -> wait.revision <= revision).toList();
        waits.removeIf(wait -> wait.revision <= revision);
        over.forEach(wait -> wait.then.run());
    }

    public void releaseAll() {
        release(Long.MAX_VALUE);
    }

    public void advance(long nowNanos) {
        while (!waits.isEmpty() && waits.element().untilNanos <= nowNanos) {
            waits.remove().turnedAway.run();
        }
    }

    public long nextDeadlineNanos() {
        return waits.isEmpty() ? Long.MAX_VALUE : waits.element().untilNanos;
    }
}
