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
 * Moves a stream from a shared Raft group to a dedicated one. The {@code Leave} entry freezes the stream's rows in the
 * old group, so each replica can copy them locally at any time, and all initial members of the new group start with the
 * same state.
 */
public final class GroupSplit {
    private static final long MAX_BATCH_BYTES = 4 << 20;

    private GroupSplit() {}

    /** Whether the stream has left the group, as seen by {@code reads}. */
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
     * Copies all of the stream's rows from the old group.
     *
     * @param reads a view of the old group in which the stream has already left
     * @return the old group's log time when the stream left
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
