package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows that record the progress of unfinished removals.
 *
 * <pre>
 *   row                              value
 *   PURGE_ROW, number (8)            is a rollup (1) | before (8) | keep (8) | size of from (varint) | from | filter
 *   SUBJECT_LIMIT_ROW                the next subject to trim to the per-subject limit
 *   INTEREST_ROW                     next sequence (8) | end of this pass (8) | whether another pass follows (1)
 * </pre>
 */
public final class RemovalRows {
    /** A reader counts the remaining subjects only if the stream had no more than this. */
    private static final int MAX_COUNTED = 100_000;

    private RemovalRows() {}

    /** True if the stream has an unfinished removal. */
    public static boolean isLeft(Reads reads, int stream) {
        Bytes first = StreamTables.stateKey(stream, StreamTables.PURGE_ROW);
        try (Cursor cursor =
                reads.scan(StreamTables.STATE, first, StreamTables.stateKey(stream, StreamTables.STOP_ROW))) {
            return cursor.next();
        }
    }

    /** The remainders of a stream's unfinished purges and rollups whose upper sequence is already known. */
    public static List<Purge> purges(Reads reads, int stream) {
        List<Purge> left = new ArrayList<>(PurgeRequests.all(reads, stream));
        Bytes first = StreamTables.stateKey(stream, StreamTables.PURGE_ROW);
        try (Cursor rows = reads.scan(StreamTables.STATE, first, first.prefixEnd())) {
            while (rows.next()) {
                BytesReader value = new BytesReader(rows.value());
                value.u8(); // the cause
                Purge purge = decode(value);
                if (purge.keep() == 0) {
                    left.add(purge);
                }
            }
        }
        return left;
    }

    public static Purge decode(BytesReader value) {
        long before = value.i64();
        long keep = value.i64();
        String from = value.bytes((int) value.varint()).utf8();
        return new Purge(value.rest().utf8(), before, keep, false, from);
    }

    /** Whether some of a stream's subjects may exceed the per-subject limit. */
    public static boolean limitsSubjects(Reads reads, int stream) {
        return reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.SUBJECT_LIMIT_ROW)) != null;
    }

    /** The range that may still hold messages that no consumer needs; null if there is none. */
    public static @Nullable SequenceRange unswept(Reads reads, int stream) {
        Bytes running = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.INTEREST_ROW));
        if (running == null) {
            return null;
        }
        BytesReader round = new BytesReader(running);
        long next = round.i64();
        long end = round.i64();
        return round.u8() == 1 ? new SequenceRange(1, Long.MAX_VALUE) : new SequenceRange(next, end - 1);
    }

    /** True if the subject index still has rows of messages that a prefix truncation has removed. */
    public static boolean isSweepLeft(Reads reads, int stream) {
        return reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.SWEEP_ROW)) != null;
    }

    /**
     * The number of subjects with messages. With very many subjects, an upper bound until the summaries are corrected.
     */
    public static long liveSubjects(Reads reads, int stream, Totals totals) {
        if (!totals.hasStaleSummaries || totals.subjects > MAX_COUNTED) {
            return Math.min(totals.subjects, totals.messages);
        }
        long count = 0;
        try (SubjectMatches matches = new SubjectMatches(reads, stream, totals, SubjectFilter.ALL, Bytes.EMPTY)) {
            while (matches.next()) {
                count++;
            }
        }
        return count;
    }
}
