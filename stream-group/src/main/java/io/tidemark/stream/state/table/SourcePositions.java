package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/** Up to where a stream has copied each of its sources: rows of the stream's state, by the source's key. */
public final class SourcePositions {
    private SourcePositions() {}

    /**
     * The last sequence that was copied; 0 where none was.
     *
     * @param origin of the stream that has the source's name now: what was copied of another one doesn't count. Empty where
     *     it isn't known, as in what older builds wrote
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

    /** The key for what the consumers of that stream gave up; no source is called like that. */
    public static String ofDeadLetters(String streamId) {
        return ".dead " + streamId;
    }

    private static Bytes key(int stream, String source) {
        return StreamTables.stateKey(stream, StreamTables.SOURCE_ROW).concat(Bytes.utf8(source));
    }
}
