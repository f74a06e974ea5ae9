package io.tidemark.stream;

import io.tidemark.stream.command.StreamEffect;
import java.util.List;

/**
 * Avoids waking a busy stream's leader for every entry while no consumer or reader is waiting for messages; a wake-up
 * costs as much as applying the entry. The effects of added and removed messages stay in the leader's queue, ahead of
 * its next request, and a timer makes the leader process them periodically. Owned by the leader's runner unless noted
 * otherwise.
 */
final class WakeupCoalescer {
    /** Less than the smallest {@code max_age} that a stream can have. */
    static final long LOOK_NANOS = 50_000_000L;

    /** With fewer entries per interval, the timer would cost more than it saves. */
    static final int BUSY_ENTRIES = 4;

    private long lookAtNanos = Long.MIN_VALUE;
    private int entries;
    private boolean isBusy;
    private volatile boolean isDozing;

    /**
     * Whether an entry's effects can wait without a wake-up. Any thread may call this once the effects are queued, so
     * that a run that stops coalescing after this call finds them.
     */
    boolean canDefer(List<StreamEffect> effects) {
        if (!isDozing) {
            return false;
        }
        for (StreamEffect effect : effects) {
            if (!isQuiet(effect)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isQuiet(StreamEffect effect) {
        return effect instanceof StreamEffect.MessagesRemoved
                || effect instanceof StreamEffect.MessagesArrived arrived && !arrived.isRepublished();
    }

    /** Counts an entry that the leader has processed. */
    void heard() {
        entries++;
    }

    /**
     * Called at the end of each run. Returns when the next run is due, or {@link Long#MAX_VALUE} if every entry
     * triggers one.
     */
    long after(boolean isAwaited, long nowNanos) {
        if (nowNanos >= lookAtNanos) {
            isBusy = entries >= BUSY_ENTRIES;
            entries = 0;
            lookAtNanos = nowNanos + LOOK_NANOS;
        }
        isDozing = isBusy && !isAwaited;
        return isDozing ? lookAtNanos : Long.MAX_VALUE;
    }
}
