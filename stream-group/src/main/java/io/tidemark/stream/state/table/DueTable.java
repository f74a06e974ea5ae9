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
 * What one stream has to do with its messages at certain times, judged by the log's time and done in bounded steps: see
 * {@link #due}. A row outlives its message: whoever takes it looks whether the message is still there. One thread.
 */
public final class DueTable {
    private final int stream;
    /** No row lies before it: what was deleted there needn't be walked over. */
    private Bytes from;

    private long addedAtNanos = Long.MAX_VALUE;

    public DueTable(int stream) {
        this.stream = stream;
        from = key(0, 0);
    }

    /** What is to be done. The codes are on disk: append new ones, never reuse or renumber. */
    public enum Kind {
        /** The message's time to live is over. */
        EXPIRE(1),
        /** It is a schedule: what it wants is published. */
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

    /** One thing that is due. */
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

    /** Tells the leader of the earliest time that was added. */
    public void announce(List<StreamEffect> effects) {
        if (addedAtNanos != Long.MAX_VALUE) {
            effects.add(new StreamEffect.DueAt(stream, addedAtNanos));
            addedAtNanos = Long.MAX_VALUE;
        }
    }

    /** Up to {@code limit} rows whose time has come, the earliest first. */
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

    /** Takes out the row, which is the earliest. */
    public void take(WriteBatch batch, Row row) {
        batch.delete(DUE, key(row.atNanos, row.sequence));
        from = key(row.atNanos, row.sequence + 1);
    }

    /** As the static one. */
    public long nextAtNanos(Reads reads) {
        return nextAtNanos(reads, stream, from);
    }

    /** The earliest time at which something is due; 0 where nothing is. No row may lie before {@code from}. */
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
