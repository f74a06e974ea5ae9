package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.DEDUP;
import static io.tidemark.stream.state.table.StreamTables.DEDUP_ORDER;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Which message ids a stream has taken lately, judged by the log's time. What was removed stays known. */
public final class DedupWindow {
    /** Opening a cursor costs as much as a publish: rows are read ahead, about so many bytes of them. */
    private static final int READ_AHEAD_BYTES = 4096;

    private static final int ROW_BYTES = 100;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final int stream;

    /** The oldest rows, in their order. */
    private final Queue<Row> ahead = new ArrayDeque<>(0);
    /**
     * The key of the next row behind those, or one below it: what is deleted before it needn't be walked over. Null
     * where there is none.
     */
    private @Nullable Bytes oldest;

    private final BytesWriter noIds = new BytesWriter(16);
    private BytesWriter openIds = noIds;
    private long openSequence;

    /** No id that was stored after this time was taken again since, so it is forgotten unread. */
    private long retakenAtNanos = UNKNOWN;

    public DedupWindow(int stream) {
        this.stream = stream;
        oldest = orderKey(0, 0);
    }

    /** The sequence under which the id was taken within the window; 0 where it wasn't. */
    public long find(Reads reads, Bytes id, long nowNanos, long windowNanos) {
        Bytes value = reads.get(DEDUP, key(id));
        if (value == null) {
            return 0;
        }
        BytesReader reader = new BytesReader(value);
        long sequence = reader.i64();
        if (nowNanos - reader.i64() < windowNanos) {
            return sequence;
        }
        mayRetake(nowNanos);
        return 0;
    }

    /** An id that may still have a row is about to be remembered. */
    public void mayRetake(long nowNanos) {
        retakenAtNanos = nowNanos;
    }

    /** Remembers an id; {@link #flush} must follow within the same command. */
    public void remember(WriteBatch batch, Bytes id, long sequence, long nowNanos) {
        batch.put(
                DEDUP, key(id), new BytesWriter(16).i64(sequence).i64(nowNanos).toBytes());
        if (openIds == noIds) {
            openIds = new BytesWriter(256);
            openSequence = sequence;
        }
        openIds.varint(id.size()).bytes(id);
    }

    public void flush(WriteBatch batch, long nowNanos) {
        if (openIds != noIds) {
            Bytes key = orderKey(nowNanos, openSequence);
            batch.put(DEDUP_ORDER, key, openIds.toBytes());
            oldest = oldest == null ? key : oldest;
            openIds = noIds;
        }
    }

    /** Forgets some of what has left the window: {@code rows} commands' worth. */
    public void expire(WriteBatch batch, long nowNanos, long windowNanos, int rows) {
        if (retakenAtNanos == UNKNOWN) {
            mayRetake(nowNanos);
        }
        long cutoff = nowNanos - windowNanos;
        for (int i = 0; i < rows; i++) {
            if (ahead.isEmpty() && oldest != null && storedAtNanos(oldest) <= cutoff) {
                readAhead(batch, oldest);
            }
            if (ahead.isEmpty() || ahead.element().atNanos > cutoff) {
                return;
            }
            Row row = ahead.remove();
            forget(batch, row.ids, row.atNanos);
            batch.delete(DEDUP_ORDER, row.key);
        }
    }

    private void readAhead(Reads reads, Bytes from) {
        oldest = null;
        int bytes = 0;
        try (Cursor cursor =
                reads.scan(DEDUP_ORDER, from, StreamTables.prefix(stream).prefixEnd())) {
            while (oldest == null && cursor.next()) {
                if (bytes >= READ_AHEAD_BYTES) {
                    oldest = cursor.key();
                } else {
                    ahead.add(new Row(cursor.key(), cursor.value(), storedAtNanos(cursor.key())));
                    bytes += ROW_BYTES + cursor.value().size();
                }
            }
        }
    }

    private record Row(Bytes key, Bytes ids, long atNanos) {}

    private void forget(WriteBatch batch, Bytes ids, long atNanos) {
        BytesReader reader = new BytesReader(ids);
        while (reader.remaining() > 0) {
            Bytes key = key(reader.bytes((int) reader.varint()));
            if (atNanos > retakenAtNanos || isOfTime(batch.get(DEDUP, key), atNanos)) {
                batch.delete(DEDUP, key);
            }
        }
    }

    private static boolean isOfTime(@Nullable Bytes value, long atNanos) {
        return value != null && new BytesReader(value.slice(8, 16)).i64() == atNanos;
    }

    private static long storedAtNanos(Bytes orderKey) {
        return new BytesReader(orderKey.slice(4, 12)).i64();
    }

    private Bytes key(Bytes id) {
        return StreamTables.prefix(stream).concat(id);
    }

    private Bytes orderKey(long atNanos, long sequence) {
        return new BytesWriter(20).i32(stream).i64(atNanos).i64(sequence).toBytes();
    }
}
