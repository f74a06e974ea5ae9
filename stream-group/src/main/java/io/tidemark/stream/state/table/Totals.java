package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.List;

/**
 * A stream's counters and maintenance state, stored in one row. Owned by the apply thread; other threads decode their
 * own copy.
 *
 * <p>{@code firstSequence} is the first live message's sequence, or {@code lastSequence} + 1 if the stream is empty.
 */
public final class Totals {
    /** Version 3 is written only if version 2 is not sufficient. */
    private static final int VERSION = 3;

    /** For {@link #checkedTo}: no two blocks overlap. */
    public static final long ALL_CHECKED = Long.MAX_VALUE;

    // The bits of the row's flags.
    private static final int EMPTIED = 1;
    private static final int STALE_SUMMARIES = 2;
    private static final int PENDING_DELETES = 4;
    private static final int KNOWS_PENDING_DELETES = 8;
    private static final int WRONG_BOUNDS = 16;

    public long messages;
    public long bytes;
    public long firstSequence = 1;
    public long lastSequence;
    public long lastTimeNanos;
    public long subjects;
    public long metaRevision;
    /** Messages stored at or before this time still have to be expired; 0 if none. */
    public long expireAtNanos;
    /** Set by a full purge. From then on the stream reports its first sequence even if it never held a message. */
    public boolean emptied;
    /** The highest message count of any block that starts at or after {@link #measuredFrom}. */
    long longestBlock = 1;

    public long measuredFrom = 1;
    /** Whether some stored messages may have subjects that the config does not list. */
    public boolean holdsOthers;
    /** The space used by removed messages that share a block with live ones. */
    public long deadBytes;
    /** The dead bytes that the last compaction pass could not reclaim. */
    public long keptDeadBytes;
    /** The number of small blocks written since the last compaction pass. */
    public long smallBlocks;
    /** The next and last sequence of the current compaction pass. {@code compactFrom} is 0 if no pass is running. */
    public long compactFrom;

    public long compactTo;
    /** Small adjacent blocks are merged up to this sequence. */
    public long mergedTo;
    /** Blocks that start below this sequence are known not to enclose another block. */
    public long checkedTo;
    /**
     * A {@code PrefixTruncation} deleted all blocks below this sequence. Subject index entries for them are ignored.
     */
    public long truncatedAt;
    /** {@code IndexSweep} has yet to correct some subjects' summaries. */
    public boolean hasStaleSummaries;
    /** Whether there may be {@code PendingDeletes}. */
    public boolean holdsPendingDeletes;
    /**
     * Whether {@link #holdsPendingDeletes} is reliable. Entries up to format 5 leave removals unfinished without
     * setting that flag.
     */
    public boolean knowsPendingDeletes;
    /**
     * {@code IndexSweep} has yet to repair subjects' lower bounds, which builds up to format 5 could leave too high.
     */
    public boolean hasWrongBounds;
    /** The message ID of the last stored message; empty if that message had none. */
    public Bytes lastMessageId = Bytes.EMPTY;

    public static Totals read(Reads reads, int stream) {
        Bytes value = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.TOTALS_ROW));
        return value == null ? new Totals() : decode(value);
    }

    private static Totals decode(Bytes bytes) {
        BytesReader reader = new BytesReader(bytes);
        int version = reader.u8();
        if (version < 1 || version > VERSION) {
            throw new IllegalArgumentException("totals: version " + version + " expected " + VERSION);
        }
        Totals totals = new Totals();
        totals.messages = reader.varint();
        totals.bytes = reader.varint();
        totals.firstSequence = reader.varint();
        totals.lastSequence = reader.varint();
        totals.lastTimeNanos = reader.i64();
        totals.subjects = reader.varint();
        totals.metaRevision = reader.varint();
        totals.expireAtNanos = reader.varint();
        int flags = reader.u8();
        totals.emptied = (flags & EMPTIED) != 0;
        totals.hasStaleSummaries = (flags & STALE_SUMMARIES) != 0;
        totals.holdsPendingDeletes = (flags & PENDING_DELETES) != 0;
        totals.knowsPendingDeletes = (flags & KNOWS_PENDING_DELETES) != 0;
        totals.hasWrongBounds = (flags & WRONG_BOUNDS) != 0;
        if (version == 1) {
            totals.beginMeasuring();
        } else {
            totals.longestBlock = reader.varint();
            totals.measuredFrom = reader.varint();
            totals.holdsOthers = reader.u8() == 1;
            totals.deadBytes = reader.varint();
            totals.keptDeadBytes = reader.varint();
            totals.smallBlocks = reader.varint();
            totals.compactFrom = reader.varint();
            totals.compactTo = reader.varint();
            totals.mergedTo = reader.varint();
        }
        if (version >= 3) {
            totals.checkedTo = reader.varint();
            totals.truncatedAt = reader.varint();
        }
        totals.lastMessageId = reader.rest();
        return totals;
    }

    /**
     * Repeats the upgrade of a format 1 stream before its blocks are first merged. Each replica upgraded at its own log
     * position; repeating the upgrade at one entry makes all replicas merge the same blocks.
     */
    public void alignUpgrade() {
        if (measuredFrom > 1 && mergedTo == 0 && checkedTo == 0 && compactFrom > 0 && messages > 0) {
            beginMeasuring();
        }
    }

    /** Treats the existing blocks as unmeasured and schedules a compaction pass over all of them. */
    private void beginMeasuring() {
        measuredFrom = lastSequence + 1;
        longestBlock = 1;
        holdsOthers = messages > 0;
        deadBytes = 0;
        smallBlocks = 0;
        compactFrom = messages > 0 ? firstSequence : 0;
        compactTo = lastSequence;
    }

    public void write(WriteBatch batch, int stream) {
        holdsOthers &= messages > 0;
        boolean isPlain = checkedTo == 0 && truncatedAt == 0;
        BytesWriter row = new BytesWriter(96)
                .u8(isPlain ? 2 : VERSION)
                .varint(messages)
                .varint(bytes)
                .varint(firstSequence)
                .varint(lastSequence)
                .i64(lastTimeNanos)
                .varint(subjects)
                .varint(metaRevision)
                .varint(expireAtNanos)
                .u8((emptied ? EMPTIED : 0)
                        | (hasStaleSummaries ? STALE_SUMMARIES : 0)
                        | (holdsPendingDeletes ? PENDING_DELETES : 0)
                        | (knowsPendingDeletes ? KNOWS_PENDING_DELETES : 0)
                        | (hasWrongBounds ? WRONG_BOUNDS : 0))
                .varint(longestBlock)
                .varint(measuredFrom)
                .u8(holdsOthers ? 1 : 0)
                .varint(deadBytes)
                .varint(keptDeadBytes)
                .varint(smallBlocks)
                .varint(compactFrom)
                .varint(compactTo)
                .varint(mergedTo);
        if (!isPlain) {
            row.varint(checkedTo).varint(truncatedAt);
        }
        Bytes value = row.bytes(lastMessageId).toBytes();
        batch.put(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.TOTALS_ROW), value);
    }

    /** The lowest possible start of a block that contains the sequence. Lets scans skip the deleted rows below. */
    long lowestStart(long sequence) {
        return sequence < measuredFrom ? 0 : Math.max(0, sequence - longestBlock + 1);
    }

    /** Whether the filter matches every stored message. */
    public boolean isEverything(SubjectFilter filter, StreamConfig config) {
        boolean holdsItsOwn = !holdsOthers && config.features().transform() == null;
        return filter.isAll() || holdsItsOwn && covers(filter, config.subjects());
    }

    /** Accounts for a change of the stream's subjects or subject transform. */
    public void renamed(StreamConfig before, StreamConfig after) {
        holdsOthers |= before.features().transform() != null
                || after.subjects().isEmpty()
                || !covers(SubjectFilter.of(after.subjects()), before.subjects());
    }

    private static boolean covers(SubjectFilter filter, List<String> others) {
        return !others.isEmpty() && others.stream().map(Subject::new).allMatch(filter::covers);
    }

    /**
     * Builds up to format 5 could merge small blocks on both sides of a large one, so that the new block enclosed it.
     */
    public boolean mayOverlap() {
        return (mergedTo > 0 || compactFrom > 0) && checkedTo != ALL_CHECKED;
    }

    /** See {@code StreamReader#awaitsRepair}. */
    public boolean awaitsRepair() {
        return mayOverlap() || hasWrongBounds;
    }

    public boolean mayHoldPendingDeletes() {
        return holdsPendingDeletes || !knowsPendingDeletes;
    }

    public boolean hasGaps() {
        return messages != lastSequence - firstSequence + 1;
    }

    public StreamState state(long firstTimeNanos) {
        boolean untouched = !emptied && messages == 0 && lastSequence == 0 && firstSequence <= 1;
        return new StreamState(
                messages,
                bytes,
                untouched ? 0 : firstSequence,
                firstTimeNanos,
                lastSequence,
                lastTimeNanos,
                subjects,
                lastSequence - firstSequence + 1 - messages);
    }
}
