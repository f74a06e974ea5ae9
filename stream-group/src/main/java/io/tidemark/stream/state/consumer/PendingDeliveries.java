package io.tidemark.stream.state.consumer;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.table.StreamTables;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The delivered but unsettled messages of one consumer. Adjacent sequences share a row, so {@link #save} rewrites few
 * rows even if a log entry changes many messages.
 */
public final class PendingDeliveries {
    private final SequenceMap<PendingDelivery> deliveries = new SequenceMap<>();
    /** The first sequences of the rows changed since the last save. */
    private final TreeSet<Long> changed = new TreeSet<>();

    private long lastChanged = -1;
    private long delivered;
    private long redelivered;

    public SequenceMap<PendingDelivery> deliveries() {
        return deliveries;
    }

    public boolean isEmpty() {
        return deliveries.isEmpty();
    }

    public @Nullable PendingDelivery find(long sequence) {
        return deliveries.get(sequence);
    }

    /** The delivery with the lowest sequence; null if there is none. */
    public @Nullable PendingDelivery first() {
        return deliveries.first();
    }

    /** Adds the delivery, replacing any with the same stream sequence. */
    public void put(PendingDelivery delivery) {
        restore(delivery);
        changed(delivery.streamSequence());
    }

    /** Like {@link #put}, for a delivery loaded from storage: the row is not marked as changed. */
    public void restore(PendingDelivery delivery) {
        count(deliveries.get(delivery.streamSequence()), -1);
        count(delivery, 1);
        deliveries.put(delivery.streamSequence(), delivery);
    }

    public void remove(long sequence) {
        PendingDelivery removed = deliveries.remove(sequence);
        if (removed != null) {
            count(removed, -1);
            changed(sequence);
        }
    }

    private void count(@Nullable PendingDelivery delivery, int change) {
        int times = delivery == null ? 0 : delivery.count();
        delivered += times > 0 ? change : 0;
        redelivered += times > 1 ? change : 0;
    }

    public AckPendingCounts unsettled() {
        return new AckPendingCounts(delivered, redelivered);
    }

    private void changed(long sequence) {
        long first = SequenceMap.firstOf(sequence);
        if (first != lastChanged) {
            changed.add(first);
            lastChanged = first;
        }
    }

    /** The deliveries from {@code first} to {@code last}, ascending. */
    public List<PendingDelivery> between(long first, long last) {
        return deliveries.between(first, last);
    }

    /** Writes the rows that changed since the last call, under the consumer's prefix. */
    public void save(Bytes prefix, WriteBatch batch) {
        for (long first : changed) {
            List<PendingDelivery> row = deliveries.between(first, first + SequenceMap.PAGE - 1);
            Bytes key = ConsumerTables.pendingKey(prefix, first);
            if (row.isEmpty()) {
                batch.delete(StreamTables.CONSUMERS, key);
            } else {
                batch.put(StreamTables.CONSUMERS, key, PendingPages.encode(row));
            }
        }
        changed.clear();
        lastChanged = -1;
    }
}
