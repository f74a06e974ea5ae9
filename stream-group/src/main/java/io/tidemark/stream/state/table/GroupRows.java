package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/**
 * What a group holds beside its streams: rows of stream 0, which no stream has for a number.
 *
 * <pre>
 *   0    the highest image revision by which a stream was dropped (8)
 * </pre>
 */
public final class GroupRows {
    /** The number that no stream has. */
    public static final int STREAM = 0;

    private static final Bytes DROPPED = StreamTables.stateKey(STREAM, 0);

    private GroupRows() {}

    /** An image that is older than this may show a stream that is gone. */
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
