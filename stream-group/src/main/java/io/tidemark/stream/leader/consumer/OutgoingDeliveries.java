package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.leader.consumer.Progress.Planned;
import io.tidemark.stream.leader.consumer.Progress.ToClient;
import io.tidemark.stream.leader.consumer.Progress.Withdrawal;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * One consumer's planned deliveries that the log hasn't recorded yet, in order: first queued here, then in flight.
 * Bounded by count and by bytes, and by a byte limit shared with all other consumers of the node.
 */
final class OutgoingDeliveries {
    private static final int MAX = 2048;
    private static final long MAX_BYTES = 8 << 20;
    /** Each consumer may hold this many bytes, regardless of the others. */
    private static final long MIN_BYTES = 16 << 10;

    private final ArrayDeque<Planned> waiting = new ArrayDeque<>();
    private final BlockCache cache;
    private int deliveries;
    private long bytes;
    private int withdrawals;
    private boolean isClosed;

    OutgoingDeliveries(BlockCache cache) {
        this.cache = cache;
    }

    /** Releases this consumer's share of the node's limit, because it is no longer served. */
    void close() {
        cache.reserve(-bytes);
        bytes = 0;
        isClosed = true;
    }

    void add(Planned element) {
        waiting.addLast(element);
        count(element, 1);
    }

    /** Called when the log has recorded or rejected the element, or will never see it. */
    void left(Planned element) {
        count(element, -1);
    }

    private void count(Planned element, int by) {
        if (element instanceof Withdrawal) {
            withdrawals += by;
            return;
        }
        deliveries += by;
        if (element instanceof ToClient delivery && !isClosed) {
            long change = by * sizeOf(delivery.message());
            bytes += change;
            cache.reserve(change);
        }
    }

    /** Takes the oldest queued elements for a log entry. */
    List<Planned> take(int max) {
        List<Planned> taken = new ArrayList<>(Math.min(max, waiting.size()));
        while (taken.size() < max && !waiting.isEmpty()) {
            taken.add(waiting.removeFirst());
        }
        return taken;
    }

    /** Whether nothing is queued. */
    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether no more deliveries should be added for now. */
    boolean isFull() {
        return deliveries >= MAX || bytes >= (cache.isOverReserved() ? MIN_BYTES : MAX_BYTES);
    }

    /** Whether no delivery is queued or in flight. */
    boolean isIdle() {
        return deliveries == 0;
    }

    boolean isWithdrawing() {
        return withdrawals > 0;
    }

    private static long sizeOf(StoredMessage message) {
        return message.headers().size() + (long) message.payload().size();
    }
}
