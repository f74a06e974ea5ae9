package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.DUE;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream's timers for message TTLs and schedules. Timers fire by log time and are processed in bounded steps, see
 * {@link #due}. A row can outlive its message, so the caller must check that the message still exists. Not thread-safe.
 */
public final class DueTable {
    private final int stream;
    /** A lower bound of the row keys, so that scans skip deleted rows. */
    private Bytes from;

    private long addedAtNanos = Long.MAX_VALUE;

    public DueTable(int stream) {
        this.stream = stream;
        from = key(0, 0);
    }

    /** The action to take. The codes are stored on disk: append new ones, never reuse or renumber. */
    public enum Kind {
        /** The message's TTL has expired. */
        EXPIRE(1),
        /** The message is a schedule that must publish. */
        PUBLISH(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        private static Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("due row of kind " + code);
        }
    }

    /** One timer. */
    public record Row(long atNanos, long sequence, Kind kind) {}

    /** {@link #announce} must follow within the same command. */
    public void add(WriteBatch batch, long atNanos, long sequence, Kind kind) {
        Bytes key = key(atNanos, sequence);
        batch.put(DUE, key, new BytesWriter(1).u8(kind.code).toBytes());
        if (key.compareTo(from) < 0) {
            from = key;
        }
        addedAtNanos = Math.min(addedAtNanos, atNanos);
    }

    /** Reports the earliest newly added time to the leader. */
    public void announce(List<StreamEffect> effects) {
        if (addedAtNanos != Long.MAX_VALUE) {
            effects.add(new StreamEffect.DueAt(stream, addedAtNanos));
            addedAtNanos = Long.MAX_VALUE;
        }
    }

    /** Up to {@code limit} rows that are due, earliest first. */
    public List<Row> due(Reads reads, long nowNanos, int limit) {
        List<Row> due = new ArrayList<>();
        Bytes end = key(nowNanos + 1, 0);
        try (Cursor cursor = reads.scan(DUE, from, end)) {
            while (due.size() < limit && cursor.next()) {
                due.add(row(cursor));
            }
        }
        return due;
    }

    /** Deletes the row, which must be the earliest. */
    public void take(WriteBatch batch, Row row) {
        batch.delete(DUE, key(row.atNanos, row.sequence));
        from = key(row.atNanos, row.sequence + 1);
    }

    /** Like the static overload, starting at the cached lower bound. */
    public long nextAtNanos(Reads reads) {
        return nextAtNanos(reads, stream, from);
    }

    /** The earliest due time; 0 if there is none. No row may precede {@code from}. */
    public static long nextAtNanos(Reads reads, int stream, Bytes from) {
        try (Cursor cursor = reads.scan(DUE, from, StreamTables.prefix(stream).prefixEnd())) {
            return cursor.next() ? row(cursor).atNanos : 0;
        }
    }

    private static Row row(Cursor cursor) {
        BytesReader key = new BytesReader(cursor.key());
        key.i32();
        return new Row(key.i64(), key.i64(), Kind.of(new BytesReader(cursor.value()).u8()));
    }

    private Bytes key(long atNanos, long sequence) {
        return new BytesWriter(20).i32(stream).i64(atNanos).i64(sequence).toBytes();
    }
}
