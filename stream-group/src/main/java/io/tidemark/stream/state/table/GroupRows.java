package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/**
 * Group-wide rows, stored under the reserved stream number 0.
 *
 * <pre>
 *   0    the highest meta revision at which a stream was dropped (8)
 * </pre>
 */
public final class GroupRows {
    /** The reserved stream number. */
    public static final int STREAM = 0;

    private static final Bytes DROPPED = StreamTables.stateKey(STREAM, 0);

    private GroupRows() {}

    /** A meta image older than this revision may still list a dropped stream. */
    public static long droppedAtRevision(Reads reads) {
        Bytes row = reads.get(StreamTables.STATE, DROPPED);
        return row == null ? 0 : new BytesReader(row).i64();
    }

    public static void dropped(WriteBatch batch, long metaRevision) {
        if (metaRevision > droppedAtRevision(batch)) {
            batch.put(
                    StreamTables.STATE,
                    DROPPED,
                    new BytesWriter(8).i64(metaRevision).toBytes());
        }
    }
}
