package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.leader.consumer.Progress.ToClient;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * First deliveries that are recorded before a pull asks for them. Where one pull follows another, the log is then neither in
 * their way nor asked for an entry by each. There are as many as were taken or removed within the last moments; what nobody asks
 * for is withdrawn after as long. If the leader dies before that, they count as delivered: they come again after the ack wait.
 */
final class PrefetchedDeliveries {
    /** The moments last so long, or two of the client's pauses. */
    private static final long MIN_WINDOW_NANOS = 20_000_000L;

    /** Beside a longer pause between a delivery and the next pull, the wait for a commit counts for little. */
    private static final long MAX_PAUSE_NANOS = 50_000_000L;

    private static final int MAX = 400;
    /** Pulls in a row, each this soon after a delivery, that promise another one. */
    private static final int QUICK_PULLS = 2;

    private final ArrayDeque<ToClient> ready = new ArrayDeque<>();
    private int recording;

    /** Those that have come to nothing since they were last counted. */
    private int lost;

    private boolean isUnwanted;

    private long givenStream;
    private long givenConsumer;

    private int quickPulls;
    private long givenAtNanos = Long.MIN_VALUE / 2;
    private long lostAtNanos = Long.MIN_VALUE / 2;
    private long windowNanos = MIN_WINDOW_NANOS;
    private long windowAtNanos;
    private int goneInWindow;
    private int goneBefore;

    // ---- how many

    void pulled(long nowNanos) {
        long pauseNanos = nowNanos - givenAtNanos;
        quickPulls = pauseNanos < MAX_PAUSE_NANOS ? quickPulls + 1 : 0;
        windowNanos = quickPulls == 0 ? MIN_WINDOW_NANOS : Math.max(MIN_WINDOW_NANOS, 2 * pauseNanos);
    }

    /** A request was given a message, for the first time or again. */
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
     * How many more to prepare. Where the stream removes them, they are filled up sooner; but not while a pull waits, which would
     * get nothing as long as each one went before it was recorded.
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

    // ---- their way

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

    /** Null where none is recorded yet. */
    @Nullable
    ToClient first() {
        return ready.peekFirst();
    }

    /** The sequences of those that are recorded, ascending. */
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

    /** Removes the deliveries whose sequence doesn't pass. */
    void retain(LongPredicate isLeft) {
        for (Iterator<ToClient> each = ready.iterator(); each.hasNext(); ) {
            if (!isLeft.test(each.next().delivery().streamSequence())) {
                each.remove();
            }
        }
    }

    // ---- their end

    /** They are to be withdrawn, whoever asks for them. */
    void unwanted() {
        isUnwanted = !isEmpty();
    }

    /** True where they are to go before anything else is given. */
    boolean isUnwanted() {
        return isUnwanted && !isEmpty();
    }

    /** When nobody has asked for them for long enough. */
    long withdrawAtNanos() {
        return ready.isEmpty() || recording > 0 ? Long.MAX_VALUE : givenAtNanos + windowNanos;
    }

    /** Nothing is prepared; this was given last. */
    void reset(long streamSequence, long consumerSequence) {
        ready.clear();
        recording = 0;
        lost = 0;
        quickPulls = 0;
        isUnwanted = false;
        givenStream = streamSequence;
        givenConsumer = consumerSequence;
    }

    boolean isEmpty() {
        return size() == 0;
    }

    /** Recorded or on their way to the log. */
    int size() {
        return ready.size() + recording;
    }

    /** The highest stream sequence that somebody was given. */
    long givenStream() {
        return givenStream;
    }

    /** The last consumer sequence that somebody was given. */
    long givenConsumer() {
        return givenConsumer;
    }
}
