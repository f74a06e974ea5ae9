package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.leader.consumer.Progress.ToClient;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * First deliveries that are recorded before a pull requests them, so that back-to-back pulls neither wait for a commit
 * nor need a log entry each. The number prefetched equals the number taken or removed in a recent time window;
 * deliveries that aren't requested within one window are withdrawn. If the leader crashes before that, they count as
 * delivered and are redelivered after the ack wait.
 */
final class PrefetchedDeliveries {
    /** The window is this long, or twice the client's pause between pulls if that is longer. */
    private static final long MIN_WINDOW_NANOS = 20_000_000L;

    /** If the pause between a delivery and the next pull is longer than this, the commit latency hardly matters. */
    private static final long MAX_PAUSE_NANOS = 50_000_000L;

    private static final int MAX = 400;
    /** After this many consecutive pulls that each quickly followed a delivery, another one is expected. */
    private static final int QUICK_PULLS = 2;

    private final ArrayDeque<ToClient> ready = new ArrayDeque<>();
    private int recording;

    /** Prefetched deliveries that were lost since they were last counted. */
    private int lost;

    private boolean isUnwanted;

    /** Whether a purge or a delete has removed some. Only a withdrawal frees their consumer sequences. */
    private boolean hasGap;

    private long givenStream;
    private long givenConsumer;

    private int quickPulls;
    private long givenAtNanos = Long.MIN_VALUE / 2;
    private long lostAtNanos = Long.MIN_VALUE / 2;
    private long windowNanos = MIN_WINDOW_NANOS;
    private long windowAtNanos;
    private int goneInWindow;
    private int goneBefore;

    // ---- sizing

    void pulled(long nowNanos) {
        long pauseNanos = nowNanos - givenAtNanos;
        quickPulls = pauseNanos < MAX_PAUSE_NANOS ? quickPulls + 1 : 0;
        windowNanos = quickPulls == 0 ? MIN_WINDOW_NANOS : Math.max(MIN_WINDOW_NANOS, 2 * pauseNanos);
    }

    /** Called when a message was delivered or redelivered to a request. */
    void gave(long streamSequence, long consumerSequence, long nowNanos) {
        givenStream = Math.max(givenStream, streamSequence);
        givenConsumer = consumerSequence;
        givenAtNanos = nowNanos;
        countGone(1, nowNanos);
    }

    private void countGone(int count, long nowNanos) {
        if (nowNanos - windowAtNanos >= windowNanos) {
            goneBefore = nowNanos - windowAtNanos < 2 * windowNanos ? goneInWindow : 0;
            goneInWindow = 0;
            windowAtNanos = nowNanos;
        }
        goneInWindow += count;
    }

    /**
     * How many more to prefetch. If the stream is removing prefetched messages, the buffer is refilled sooner, but not
     * while a pull is waiting: that pull would starve as long as each message is removed before it is recorded.
     */
    int missing(boolean isAwaited, long nowNanos) {
        if (lost > 0) {
            countGone(lost, nowNanos);
            lost = 0;
            lostAtNanos = nowNanos;
        }
        boolean isLosing = nowNanos - lostAtNanos < windowNanos;
        if (quickPulls < QUICK_PULLS
                || isUnwanted()
                || nowNanos - givenAtNanos >= windowNanos
                || isLosing && isAwaited) {
            return 0;
        }
        int target = Math.min(MAX, Math.max(goneBefore, goneInWindow));
        return size() > target / (isLosing ? 2 : 4) ? 0 : target - size();
    }

    // ---- life cycle

    void planned() {
        recording++;
    }

    void recorded(ToClient delivery) {
        recording--;
        ready.addLast(delivery);
    }

    void notRecorded() {
        recording--;
        lost++;
    }

    /** Null if none is recorded yet. */
    @Nullable
    ToClient first() {
        return ready.peekFirst();
    }

    /** The sequences of the recorded ones, ascending. */
    long[] sequences() {
        return ready.stream()
                .mapToLong(each -> each.delivery().streamSequence())
                .toArray();
    }

    void take() {
        ready.removeFirst();
    }

    void removed(List<SequenceRange> ranges) {
        int before = ready.size();
        for (SequenceRange range : ranges) {
            if (!ready.isEmpty() && range.last() >= ready.getFirst().delivery().streamSequence()) {
                retain(sequence -> sequence < range.first() || sequence > range.last());
            }
        }
        lost += before - ready.size();
    }

    /** Removes the deliveries whose sequence fails the predicate. */
    void retain(LongPredicate isLeft) {
        for (Iterator<ToClient> each = ready.iterator(); each.hasNext(); ) {
            if (!isLeft.test(each.next().delivery().streamSequence())) {
                each.remove();
            }
        }
    }

    // ---- withdrawal

    /** Marks them for withdrawal, even if a pull requests them. */
    void unwanted() {
        isUnwanted = !isEmpty();
    }

    /** Called when a client has removed the message of a prefetched delivery. */
    void gap() {
        hasGap = true;
    }

    boolean hasGap() {
        return hasGap;
    }

    /** True if they must be withdrawn before anything else is delivered. */
    boolean isUnwanted() {
        return hasGap || isUnwanted && !isEmpty();
    }

    /** When they are withdrawn if no pull requests them. */
    long withdrawAtNanos() {
        return ready.isEmpty() || recording > 0 ? Long.MAX_VALUE : givenAtNanos + windowNanos;
    }

    /** Clears all prefetched deliveries and sets the sequences of the last real delivery. */
    void reset(long streamSequence, long consumerSequence) {
        ready.clear();
        recording = 0;
        lost = 0;
        quickPulls = 0;
        isUnwanted = false;
        hasGap = false;
        givenStream = streamSequence;
        givenConsumer = consumerSequence;
    }

    /** True if the log has no more deliveries than the clients were given. */
    boolean isEmpty() {
        return size() == 0 && !hasGap;
    }

    /** The number that are recorded or in flight to the log. */
    int size() {
        return ready.size() + recording;
    }

    /** The highest stream sequence that was delivered to a client. */
    long givenStream() {
        return givenStream;
    }

    /** The last consumer sequence that was delivered to a client. */
    long givenConsumer() {
        return givenConsumer;
    }
}
