package io.tidemark.stream.state.table;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamEffect;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the purges that the requester drives step by step while counting the removed messages. Each purge has a row,
 * which makes the messages {@code PendingDeletes} from the first step on and lets the stream finish the purge if the
 * requester disappears. One instance per command.
 *
 * <pre>
 *   ASKED_PURGE_ROW, before (8), filter     the time at which the stream takes over (8)
 * </pre>
 */
public final class PurgeRequests {
    /** Longer than a leader change takes. */
    static final long TIMEOUT_NANOS = 10_000_000_000L;

    private final int stream;
    private final long nowNanos;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    private record Row(Purge purge, long abandonedAtNanos) {}

    public PurgeRequests(int stream, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.stream = stream;
        this.batch = batch;
        this.effects = effects;
        nowNanos = position.timeNanos();
    }

    static List<Purge> all(Reads reads, int stream) {
        return rows(reads, stream).stream().map(Row::purge).toList();
    }

    /** Records a step of the purge identified by its filter and its exclusive upper sequence. */
    public void stepped(String filter, long before, boolean isLast) {
        Bytes key = key(filter, before);
        boolean isKnown = batch.get(StreamTables.STATE, key) != null;
        if (!isLast) {
            batch.put(
                    StreamTables.STATE,
                    key,
                    new BytesWriter(8).i64(nowNanos + TIMEOUT_NANOS).toBytes());
            if (!isKnown) {
                effects.add(new StreamEffect.MaintenanceNeeded(stream));
            }
        } else if (isKnown) {
            batch.delete(StreamTables.STATE, key);
        }
    }

    /** Removes and returns the purges that have timed out, and schedules the next check for the others. */
    public List<Purge> takeAbandoned() {
        List<Purge> abandoned = new ArrayList<>();
        for (Row row : rows(batch, stream)) {
            if (row.abandonedAtNanos > nowNanos) {
                effects.add(new StreamEffect.DueAt(stream, row.abandonedAtNanos));
            } else {
                batch.delete(StreamTables.STATE, key(row.purge.filter(), row.purge.beforeSequence()));
                abandoned.add(row.purge);
            }
        }
        return abandoned;
    }

    private static List<Row> rows(Reads reads, int stream) {
        List<Row> all = new ArrayList<>();
        Bytes prefix = StreamTables.stateKey(stream, StreamTables.ASKED_PURGE_ROW);
        try (Cursor rows = reads.scan(StreamTables.STATE, prefix, prefix.prefixEnd())) {
            while (rows.next()) {
                BytesReader key = new BytesReader(
                        rows.key().slice(prefix.size(), rows.key().size()));
                long before = key.i64();
                all.add(new Row(new Purge(key.rest().utf8(), before, 0), new BytesReader(rows.value()).i64()));
            }
        }
        return all;
    }

    private Bytes key(String filter, long before) {
        return new BytesWriter(64)
                .bytes(StreamTables.stateKey(stream, StreamTables.ASKED_PURGE_ROW))
                .i64(before)
                .bytes(Bytes.utf8(filter))
                .toBytes();
    }
}
