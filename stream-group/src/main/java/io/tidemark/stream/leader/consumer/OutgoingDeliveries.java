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
 * What one consumer is about to deliver and the log hasn't recorded yet, in order: first it waits here, then it is on its way.
 * Bounded by number and by bytes, also together with all other consumers of the node.
 */
final class OutgoingDeliveries {
    private static final int MAX = 2048;
    private static final long MAX_BYTES = 8 << 20;
    /** Each consumer may hold this much, whatever the others do. */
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

    /** The consumer isn't served any more: nothing of it counts for the node. */
    void close() {
        cache.lease(-bytes);
        bytes = 0;
        isClosed = true;
    }

    void add(Planned element) {
        waiting.addLast(element);
        count(element, 1);
    }

    /** The log has recorded or refused it, or never will see it. */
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
            cache.lease(change);
        }
    }

    /** Takes the oldest ones along. */
    List<Planned> take(int max) {
        List<Planned> taken = new ArrayList<>(Math.min(max, waiting.size()));
        while (taken.size() < max && !waiting.isEmpty()) {
            taken.add(waiting.removeFirst());
        }
        return taken;
    }

    /** None waits. */
    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** No more is to be added for now. */
    boolean isFull() {
        return deliveries >= MAX || bytes >= (cache.isLeasedOut() ? MIN_BYTES : MAX_BYTES);
    }

    /** No delivery waits or is on its way. */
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
