package io.tidemark.stream.state.consumer;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the consumers of one stream from a view, batch or store. Not thread-safe; the caller keeps the view open. */
public final class ConsumerReader {
    private final Reads reads;
    private final int stream;

    public ConsumerReader(Reads reads, int stream) {
        this.reads = reads;
        this.stream = stream;
    }

    /** The highest meta revision that a consumer command carried; 0 before the first. */
    public long revision() {
        Bytes value = reads.get(StreamTables.CONSUMERS, ConsumerTables.revisionKey(stream));
        return value == null ? 0 : new io.tidemark.storage.BytesReader(value).i64();
    }

    public int count() {
        return ids().size();
    }

    /** Sorted. */
    public List<String> ids() {
        List<String> ids = new ArrayList<>();
        Bytes prefix = ConsumerTables.consumersPrefix(stream);
        Bytes end = prefix.prefixEnd();
        Bytes from = prefix;
        while (from != null) {
            try (Cursor cursor = reads.scan(StreamTables.CONSUMERS, from, end)) {
                if (!cursor.next()) {
                    return ids;
                }
                String id = ConsumerTables.idOf(cursor.key());
                ids.add(id);
                from = ConsumerTables.consumerPrefix(stream, id).prefixEnd();
            }
        }
        return ids;
    }

    /** Sorted by id. */
    public List<ConsumerSnapshot> all() {
        return read(ConsumerTables.consumersPrefix(stream));
    }

    /** Returns null if the consumer does not exist. */
    public @Nullable ConsumerSnapshot find(String id) {
        List<ConsumerSnapshot> found = read(ConsumerTables.consumerPrefix(stream, id));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Like {@link #find}, but without loading the pending deliveries. {@link #unsettled} counts them. */
    public @Nullable ConsumerSnapshot outline(String id) {
        Bytes prefix = ConsumerTables.consumerPrefix(stream, id);
        Bytes definition = reads.get(StreamTables.CONSUMERS, ConsumerTables.definitionKey(prefix));
        Bytes position = reads.get(StreamTables.CONSUMERS, ConsumerTables.positionKey(prefix));
        return definition == null || position == null
                ? null
                : snapshot(id, ConsumerTables.definition(definition), ConsumerTables.position(position), List.of());
    }

    /**
     * Counts the pending messages up to the position's last delivery, which may be slightly before the recorded one.
     */
    public AckPendingCounts unsettled(String id, ConsumerPosition position) {
        long last = position.deliveredStream();
        Bytes prefix = ConsumerTables.consumerPrefix(stream, id);
        Bytes row = position.floorStream() >= last
                ? null
                : reads.get(StreamTables.CONSUMERS, ConsumerTables.positionKey(prefix));
        if (row == null) {
            return AckPendingCounts.NONE;
        }
        AckPendingCounts all = ConsumerTables.unsettled(row);
        return all == null
                ? count(prefix, position.floorStream() + 1, last)
                : all.minus(count(prefix, last + 1, ConsumerTables.position(row).deliveredStream()));
    }

    private AckPendingCounts count(Bytes prefix, long first, long last) {
        AckPendingCounts sum = AckPendingCounts.NONE;
        if (first > last) {
            return sum;
        }
        Bytes from = ConsumerTables.pendingKey(prefix, SequenceMap.firstOf(first));
        try (Cursor rows = reads.scan(StreamTables.CONSUMERS, from, ConsumerTables.pendingKey(prefix, last + 1))) {
            while (rows.next()) {
                sum = sum.plus(
                        PendingPages.count(ConsumerTables.firstSequenceOf(rows.key()), rows.value(), first, last));
            }
        }
        return sum;
    }

    private static ConsumerSnapshot snapshot(
            String id, ConsumerDefinition definition, ConsumerPosition position, List<PendingDelivery> pending) {
        return new ConsumerSnapshot(
                id,
                ConfigCodec.decodeConsumer(definition.config()),
                definition.createdAtNanos(),
                definition.revision(),
                definition.snapshotLast(),
                position,
                pending);
    }

    private List<ConsumerSnapshot> read(Bytes prefix) {
        List<ConsumerSnapshot> found = new ArrayList<>();
        try (Cursor cursor = reads.scan(StreamTables.CONSUMERS, prefix, prefix.prefixEnd())) {
            boolean more = cursor.next();
            while (more) {
                ConsumerDefinition definition = ConsumerTables.definition(cursor.value());
                String id = ConsumerTables.idOf(cursor.key());
                expect(cursor.next(), id);
                ConsumerPosition position = ConsumerTables.position(cursor.value());
                List<PendingDelivery> pending = new ArrayList<>();
                more = cursor.next();
                while (more && ConsumerTables.kindOf(cursor.key()) == ConsumerTables.PENDING) {
                    pending.addAll(PendingPages.decode(ConsumerTables.firstSequenceOf(cursor.key()), cursor.value()));
                    more = cursor.next();
                }
                found.add(snapshot(id, definition, position, pending));
            }
        }
        return found;
    }

    private void expect(boolean there, String id) {
        if (!there) {
            throw new IllegalStateException("stream " + stream + " consumer " + id + ": no position");
        }
    }
}
