package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.SUBJECT_BLOCKS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the blocks that hold one subject's messages, with the offsets in each block. Reads the index rows, or
 * the summary if the subject has no rows. Starts before the first. Must be closed.
 */
public final class SubjectRows implements AutoCloseable {
    private final @Nullable Cursor cursor;
    private final int keySize;
    private final Iterator<Map.Entry<Long, BitSet>> alone;
    private long block;
    private BitSet offsets = new BitSet();

    private SubjectRows(@Nullable Cursor cursor, int keySize, SortedMap<Long, BitSet> alone) {
        this.cursor = cursor;
        this.keySize = keySize;
        this.alone = alone.entrySet().iterator();
    }

    /** Iterates forward from the row that may contain the sequence. */
    public static SubjectRows forward(
            Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long from) {
        if (!summary.isListed) {
            return new SubjectRows(null, 0, held(summary, from, Long.MAX_VALUE));
        }
        long start = totals.truncatedAt;
        if (from > Math.max(1, start)) {
            try (SubjectRows before =
                    backward(reads, stream, subject, summary, Math.max(start, totals.lowestStart(from)), from)) {
                start = before.next() ? before.block() : from;
            }
        }
        Bytes low = key(stream, subject, start);
        Cursor rows = reads.scan(SUBJECT_BLOCKS, low, key(stream, subject, Long.MAX_VALUE));
        return new SubjectRows(rows, low.size(), new TreeMap<>());
    }

    /** The rows of blocks that start between two sequences (inclusive), backward. */
    static SubjectRows backward(Reads reads, int stream, Bytes subject, SubjectSummary summary, long from, long upTo) {
        if (!summary.isListed) {
            SortedMap<Long, BitSet> descending = new TreeMap<>(Comparator.reverseOrder());
            descending.putAll(held(summary, 0, upTo));
            return new SubjectRows(null, 0, descending);
        }
        Bytes low = key(stream, subject, from);
        long end = upTo == Long.MAX_VALUE ? upTo : upTo + 1;
        Cursor rows = reads.scanBackward(SUBJECT_BLOCKS, low, key(stream, subject, Math.max(0, end)));
        return new SubjectRows(rows, low.size(), new TreeMap<>());
    }

    /** The messages between two sequences (inclusive) that a summary lists, in the form of index rows. */
    static SortedMap<Long, BitSet> held(SubjectSummary summary, long from, long upTo) {
        SortedMap<Long, BitSet> rows = new TreeMap<>();
        for (Location place : new Location[] {summary.first, summary.last}) {
            if (place != null && place.sequence() >= from && place.sequence() <= upTo) {
                rows.computeIfAbsent(place.block(), unused -> new BitSet())
                        .set((int) (place.sequence() - place.block()));
            }
        }
        return rows;
    }

    static Bytes key(int stream, Bytes subject, long block) {
        return new BytesWriter(13 + subject.size())
                .i32(stream)
                .bytes(subject)
                .u8(0)
                .i64(block)
                .toBytes();
    }

    public static long blockOf(Bytes key) {
        return new BytesReader(key.slice(key.size() - 8, key.size())).i64();
    }

    /** The key of the same subject's row for another block. */
    public static Bytes withBlock(Bytes key, long block) {
        return new BytesWriter(key.size())
                .bytes(key.slice(0, key.size() - 8))
                .i64(block)
                .toBytes();
    }

    public boolean next() {
        if (cursor == null) {
            if (!alone.hasNext()) {
                return false;
            }
            Map.Entry<Long, BitSet> row = alone.next();
            block = row.getKey();
            offsets = row.getValue();
            return true;
        }
        while (cursor.next()) {
            Bytes key = cursor.key();
            // A subject that extends this one with a NUL byte has longer keys in the same range.
            if (key.size() == keySize) {
                block = blockOf(key);
                return true;
            }
        }
        return false;
    }

    public long block() {
        return block;
    }

    /** The caller owns the returned set. */
    public BitSet offsets() {
        return cursor == null ? offsets : Offsets.decode(cursor.value());
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
        }
    }
}
