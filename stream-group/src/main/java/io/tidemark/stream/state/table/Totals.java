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
 * A stream in numbers, as its row holds them. Owned by the apply thread; others decode their own.
 *
 * <p>{@code firstSequence} is the first live message's, or {@code lastSequence} + 1 where there is none.
 */
public final class Totals {
    /** Version 3 is written where version 2 isn't enough. */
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
    /** Messages stored at or before this are still to be removed; 0 where none are. */
    public long expireAtNanos;
    /** Purged when it had held nothing: from then on it says where it begins. */
    public boolean emptied;
    /** Blocks that start at {@link #measuredFrom} or later have at most so many messages. */
    long longestBlock = 1;

    public long measuredFrom = 1;
    /** There may be messages whose subjects the config doesn't name any more. */
    public boolean holdsOthers;
    /** What removed messages still take, since they stand in blocks with others. */
    public long deadBytes;
    /** How much of that the last walk through all blocks had to leave. */
    public long keptDeadBytes;
    /** How many small blocks were written since the last walk. */
    public long smallBlocks;
    /** The walk through the blocks that are worth rewriting has come so far, and ends there; 0 where there is none. */
    public long compactFrom;

    public long compactTo;
    /** Up to here small neighbours are merged. */
    public long mergedTo;
    /** Blocks that start below it are known to enclose no other one. */
    public long checkedTo;
    /** All blocks below it went at once, see {@code PrefixTruncation}: what the subjects' index still says of them doesn't count. */
    public long cutAt;
    /** {@code IndexSweep} has yet to correct some subjects' summaries. */
    public boolean hasStaleSummaries;
    /** There may be {@code PendingDeletes} messages. */
    public boolean holdsPendingDeletes;
    /** Whether {@link #holdsPendingDeletes} is kept: entries up to format 5 leave removals unfinished without setting it. */
    public boolean knowsPendingDeletes;
    /** {@code IndexSweep} has yet to repair subjects' lower bounds, which builds up to format 5 could leave too high. */
    public boolean hasWrongBounds;
    /** The message id of the last message stored; empty where it had none. */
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
            totals.cutAt = reader.varint();
        }
        totals.lastMessageId = reader.rest();
        return totals;
    }

    /**
     * Takes over a stream of format 1 once more, before its blocks are first merged. Each replica has done so where it stood at the
     * upgrade; from one entry on, all merge the same blocks.
     */
    public void alignUpgrade() {
        if (measuredFrom > 1 && mergedTo == 0 && checkedTo == 0 && compactFrom > 0 && messages > 0) {
            beginMeasuring();
        }
    }

    /** Nothing is known of the blocks that are there: all are to be walked through. */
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
        boolean isPlain = checkedTo == 0 && cutAt == 0;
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
            row.varint(checkedTo).varint(cutAt);
        }
        Bytes value = row.bytes(lastMessageId).toBytes();
        batch.put(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.TOTALS_ROW), value);
    }

    /** A block that holds the sequence doesn't start before this. What is deleted below it needn't be walked over. */
    long lowestStart(long sequence) {
        return sequence < measuredFrom ? 0 : Math.max(0, sequence - longestBlock + 1);
    }

    /** True where whatever the stream holds passes the filter. */
    public boolean isEverything(SubjectFilter filter, StreamConfig config) {
        boolean holdsItsOwn = !holdsOthers && config.features().transform() == null;
        return filter.isAll() || holdsItsOwn && covers(filter, config.subjects());
    }

    /** Notes that the stream's subjects change, or what they become. */
    public void renamed(StreamConfig before, StreamConfig after) {
        holdsOthers |= before.features().transform() != null
                || after.subjects().isEmpty()
                || !covers(SubjectFilter.of(after.subjects()), before.subjects());
    }

    private static boolean covers(SubjectFilter filter, List<String> others) {
        return !others.isEmpty() && others.stream().map(Subject::new).allMatch(filter::covers);
    }

    /** Builds up to format 5 merged small blocks around a large one, so that the new block enclosed it. */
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
