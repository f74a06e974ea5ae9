package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream that leaves its group for one of its own. From the entry that says so on, nothing changes what the old group holds
 * of it, so each replica can hand that on by itself, at its own time: the new group's founders begin alike.
 */
public final class GroupSplit {
    private static final long MAX_BATCH_BYTES = 4 << 20;

    private GroupSplit() {}

    /** Whether the stream has left, as far as these reads know. */
    public static boolean isDone(Reads reads, int stream) {
        return reads.get(StreamTables.STATE, key(stream)) != null;
    }

    static void note(WriteBatch batch, int stream, long timeNanos) {
        batch.put(
                StreamTables.STATE,
                key(stream),
                new BytesWriter(8).i64(timeNanos).toBytes());
    }

    /**
     * Copies all that the old group holds of the stream.
     *
     * @param reads of the old group, in which the stream has left
     * @return the old log's time when it left
     */
    public static long copy(Reads reads, int stream, StagedRange into) {
        Bytes noted = reads.get(StreamTables.STATE, key(stream));
        if (noted == null) {
            throw new IllegalStateException("stream " + stream + " hasn't left");
        }
        List<Table> tables = new ArrayList<>(StreamTables.MESSAGE_TABLES);
        tables.add(StreamTables.CONSUMERS);
        tables.forEach(table -> copy(reads, table, stream, into));
        return new BytesReader(noted).i64();
    }

    private static void copy(Reads reads, Table table, int stream, StagedRange into) {
        Bytes prefix = StreamTables.prefix(stream);
        WriteBatch batch = into.batch();
        long bytes = 0;
        try (Cursor cursor = reads.scan(table, prefix, prefix.prefixEnd())) {
            while (cursor.next()) {
                if (table.equals(StreamTables.STATE) && cursor.key().equals(key(stream))) {
                    continue;
                }
                batch.put(table, cursor.key(), cursor.value());
                bytes += cursor.key().size() + cursor.value().size();
                if (bytes >= MAX_BATCH_BYTES) {
                    into.write(batch);
                    batch = into.batch();
                    bytes = 0;
                }
            }
        }
        into.write(batch);
    }

    private static Bytes key(int stream) {
        return StreamTables.stateKey(stream, StreamTables.LEFT_ROW);
    }
}
