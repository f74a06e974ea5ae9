package io.tidemark.stream;

import io.tidemark.stream.command.StreamEffect;
import java.util.List;

/**
 * Spares the leader of a busy stream being woken for each entry, while nobody waits for messages: that costs as much as applying
 * the entry. What has come and gone stays in the leader's queue, ahead of whatever is asked of it next, and it looks by itself
 * after a while. Owned by the leader's runner, but for what says otherwise.
 */
final class WakeupCoalescer {
    /** Less than the shortest age that a stream may limit its messages to. */
    static final long LOOK_NANOS = 50_000_000L;

    /** With fewer between two looks, the timer for these would cost more than it saves. */
    static final int BUSY_ENTRIES = 4;

    private long lookAtNanos = Long.MIN_VALUE;
    private int entries;
    private boolean isBusy;
    private volatile boolean isDozing;

    /**
     * Whether an entry's effects may wait. Any thread, once they are in the queue: a run that ends the doze after this answer
     * finds them there.
     */
    boolean outlasts(List<StreamEffect> effects) {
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

    /** The leader has heard of an entry. */
    void heard() {
        entries++;
    }

    /** At the end of each run. Returns when the next one is due; {@link Long#MAX_VALUE} where each entry begins one. */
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
