package io.tidemark.stream.leader.desired;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Requests that wait until a stream's log holds the desired state. That may never happen, for example in a halted
 * stream, so both their number and their waiting time are bounded. Owned by the leader's thread.
 */
public final class ReconcileWaiters {
    static final int MAX_WAITING = 10_000;

    /** Longer than a change waits for a sweep, and shorter than the front end's timeout for an info request. */
    static final long MAX_WAIT_NANOS = 3_000_000_000L;

    /** In the order of their deadlines. */
    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    private record Wait(long revision, long untilNanos, Runnable then, Runnable turnedAway) {}

    /** Exactly one of the two callbacks is run, once. */
    public void add(long revision, long nowNanos, Runnable then, Runnable turnedAway) {
        if (waits.size() < MAX_WAITING) {
            waits.add(new Wait(revision, nowNanos + MAX_WAIT_NANOS, then, turnedAway));
        } else {
            turnedAway.run();
        }
    }

    /** Releases, in order, the requests that wait for this revision or an earlier one. */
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
