package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/** The sequence up to which a stream has copied each source. Stored in the stream's state table by source key. */
public final class SourcePositions {
    private SourcePositions() {}

    /**
     * The last sequence copied; 0 if none.
     *
     * @param origin identifies the stream that now has the source's name; a position recorded for another stream of
     *     that name is ignored. Empty if unknown, as in rows written by older builds
     */
    public static long read(Reads reads, int stream, String source, String origin) {
        Bytes row = reads.get(StreamTables.STATE, key(stream, source));
        if (row == null) {
            return 0;
        }
        BytesReader reader = new BytesReader(row);
        long sequence = reader.i64();
        String known = reader.rest().utf8();
        return known.isEmpty() || origin.isEmpty() || known.equals(origin) ? sequence : 0;
    }

    public static boolean isAny(Reads reads, int stream) {
        Bytes all = key(stream, "");
        try (Cursor rows = reads.scan(StreamTables.STATE, all, all.prefixEnd())) {
            return rows.next();
        }
    }

    public static void write(WriteBatch batch, int stream, String source, long sequence, String origin) {
        batch.put(
                StreamTables.STATE,
                key(stream, source),
                new BytesWriter(8 + origin.length())
                        .i64(sequence)
                        .bytes(Bytes.utf8(origin))
                        .toBytes());
    }

    /** The key for dead letters received from the given stream. Cannot collide with a source key. */
    public static String ofDeadLetters(String streamId) {
        return ".dead " + streamId;
    }

    private static Bytes key(int stream, String source) {
        return StreamTables.stateKey(stream, StreamTables.SOURCE_ROW).concat(Bytes.utf8(source));
    }
}
