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

/**
 * A stream's deduplication window: the recently stored message IDs, which expire by log time. An ID stays in the window
 * even if its message is removed.
 */
public final class DedupWindow {
    /** Opening a cursor costs as much as a publish, so about this many bytes of rows are read ahead. */
    private static final int READ_AHEAD_BYTES = 4096;

    private static final int ROW_BYTES = 100;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final int stream;

    /** The oldest rows, in order. */
    private final Queue<Row> ahead = new ArrayDeque<>(0);
    /**
     * The key of the next row after the read-ahead rows, or a lower bound, so that scans skip deleted rows. Null if
     * there is no further row.
     */
    private @Nullable Bytes oldest;

    private final BytesWriter noIds = new BytesWriter(16);
    private BytesWriter openIds = noIds;
    private long openSequence;

    /** No ID stored after this time has been reused, so such IDs can be deleted without reading their rows. */
    private long reusedAtNanos = UNKNOWN;

    public DedupWindow(int stream) {
        this.stream = stream;
        oldest = orderKey(0, 0);
    }

    /** The sequence stored with this ID within the window; 0 if none. */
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
        notePossibleReuse(nowNanos);
        return 0;
    }

    /** Whether any ID was stored within the window. */
    public boolean holdsAny(Reads reads, long nowNanos, long windowNanos) {
        Bytes from = orderKey(Math.max(0, nowNanos - windowNanos + 1), 0);
        try (Cursor cursor =
                reads.scan(DEDUP_ORDER, from, StreamTables.prefix(stream).prefixEnd())) {
            return cursor.next();
        }
    }

    /** Called before remembering an ID that may still have a row. */
    public void notePossibleReuse(long nowNanos) {
        reusedAtNanos = nowNanos;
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

    /** Deletes expired IDs, up to {@code rows} commands' worth. */
    public void expire(WriteBatch batch, long nowNanos, long windowNanos, int rows) {
        if (reusedAtNanos == UNKNOWN) {
            notePossibleReuse(nowNanos);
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
            if (atNanos > reusedAtNanos || isOfTime(batch.get(DEDUP, key), atNanos)) {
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
