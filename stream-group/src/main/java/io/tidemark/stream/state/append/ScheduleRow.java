package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.table.StreamTables;

/**
 * Says whether a schedule was cancelled, so that it stays cancelled after the cancelling message is removed. The row
 * exists as long as the schedule's timer. Schedules that were stored below feature level 8 have none.
 */
final class ScheduleRow {
    private static final Bytes ACTIVE = Bytes.EMPTY;
    private static final Bytes CANCELLED = Bytes.utf8("c");

    private final WriteBatch batch;
    private final Bytes key;

    ScheduleRow(WriteBatch batch, int stream, long sequence) {
        this.batch = batch;
        key = StreamTables.stateKey(stream, StreamTables.SCHEDULE_ROW)
                .concat(new BytesWriter(8).i64(sequence).toBytes());
    }

    void create() {
        batch.put(StreamTables.STATE, key, ACTIVE);
    }

    /** Does nothing if the message is no schedule. */
    void cancel() {
        if (ACTIVE.equals(batch.get(StreamTables.STATE, key))) {
            batch.put(StreamTables.STATE, key, CANCELLED);
        }
    }

    boolean isCancelled() {
        return CANCELLED.equals(batch.get(StreamTables.STATE, key));
    }

    /** Writes nothing if there is no row, as builds without these rows do. */
    void delete() {
        if (batch.get(StreamTables.STATE, key) != null) {
            batch.delete(StreamTables.STATE, key);
        }
    }
}
