package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.SUBJECTS;
import static io.tidemark.stream.state.table.StreamTables.SUBJECT_BLOCKS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One stream's index from subjects to messages. Each subject has a summary. If the summary cannot list all messages,
 * the subject also has one row per block with the offsets of its live messages. Static methods read; an instance writes
 * and caches recently used summaries. Not thread-safe.
 */
public final class SubjectIndex {
    private static final int KEPT_SUMMARIES = 100_000;

    /** The in-memory size of a summary with a subject of typical length. */
    private static final long SUMMARY_BYTES = 250;

    private final int stream;
    private final Totals totals;
    private final BooleanSupplier isLimited;
    private final RowGaps gaps = new RowGaps();
    private final Map<Bytes, SubjectSummary> kept = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, SubjectSummary> eldest) {
            return size() > KEPT_SUMMARIES;
        }
    };

    /** @param isLimited whether the stream has a per-subject limit */
    public SubjectIndex(int stream, Totals totals, BooleanSupplier isLimited) {
        this.stream = stream;
        this.totals = totals;
        this.isLimited = isLimited;
    }

    /**
     * Returns null if the subject has no message. The index owns the summary; do not modify. Without a per-subject
     * limit the summary may be {@link SubjectSummary#isStale stale}, because an append does not need the count and a
     * correction requires a scan.
     */
    public @Nullable SubjectSummary find(Reads reads, Bytes subject) {
        SubjectSummary summary = cached(reads, subject);
        if (summary == null || summary.isTruncated(totals)) {
            return null;
        }
        return mayStayStale(summary) ? summary : corrected(reads, stream, totals, subject, summary);
    }

    private @Nullable SubjectSummary cached(Reads reads, Bytes subject) {
        SubjectSummary known = kept.get(subject);
        if (known != null) {
            return known;
        }
        SubjectSummary read = stored(reads, stream, subject);
        if (read != null) {
            kept.put(Bytes.wrap(subject.toArray()), read);
        }
        return read;
    }

    /**
     * Indexes a subject's messages in a new block.
     *
     * @param before the subject's summary; null if the subject had no message
     */
    public void add(
            WriteBatch batch,
            Bytes subject,
            @Nullable SubjectSummary before,
            long block,
            BitSet offsets,
            Location first,
            Location last) {
        if (before == null) {
            dropCutOff(batch, subject);
        }
        SubjectSummary summary = before == null ? new SubjectSummary(first) : before;
        int added = offsets.cardinality();
        if (!summary.isListed && summary.count + added > SubjectSummary.MAX_ALONE) {
            if (before != null) {
                SubjectRows.held(summary, 0, Long.MAX_VALUE).forEach((own, held) -> list(batch, subject, own, held));
            }
            summary.isListed = true;
        }
        if (summary.isListed) {
            list(batch, subject, block, offsets);
        }
        summary.last = last;
        summary.count += added;
        put(batch, subject, summary);
    }

    /**
     * A subject without messages may still have a summary that the sweep after a {@code PrefixTruncation} has not
     * reached.
     */
    private void dropCutOff(WriteBatch batch, Bytes subject) {
        if (totals.hasStaleSummaries) {
            correct(batch, subject);
        }
    }

    /** Makes a message the only one of a subject that has no index rows. {@code before} is as for {@link #add}. */
    public void replace(WriteBatch batch, Bytes subject, @Nullable SubjectSummary before, Location only) {
        if (before == null) {
            dropCutOff(batch, subject);
        }
        SubjectSummary summary = new SubjectSummary(only);
        summary.count = 1;
        put(batch, subject, summary);
    }

    private void list(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        batch.put(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, block), Offsets.encode(offsets));
        gaps.listed(subject, block);
    }

    /** Indexes a subject's messages that were moved into a block. Call {@link #drop} for the old blocks first. */
    public void move(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        SubjectSummary summary = changing(batch, subject);
        summary.first = moved(summary.first, block, offsets);
        summary.last = Objects.requireNonNull(moved(summary.last, block, offsets));
        if (summary.isListed) {
            list(batch, subject, block, offsets);
        }
        put(batch, subject, summary);
    }

    /**
     * The summary of a subject whose messages are being removed or moved. Stays stale in the same cases as {@link
     * #find}.
     */
    private SubjectSummary changing(WriteBatch batch, Bytes subject) {
        SubjectSummary summary = cached(batch, subject);
        return summary != null && mayStayStale(summary) ? summary : known(batch, subject);
    }

    private boolean mayStayStale(SubjectSummary summary) {
        return summary.isListed && !isLimited.getAsBoolean();
    }

    /** The exact summary of a subject that has messages. */
    public SubjectSummary known(WriteBatch batch, Bytes subject) {
        SubjectSummary summary = correct(batch, subject);
        if (summary == null) {
            throw new IllegalStateException("stream " + stream + ": no summary of " + subject);
        }
        return summary;
    }

    /**
     * Corrects a stored summary after a {@code PrefixTruncation}; returns null if no message remains. The caller must
     * write the totals afterwards.
     */
    public @Nullable SubjectSummary correct(WriteBatch batch, Bytes subject) {
        SubjectSummary summary = cached(batch, subject);
        if (summary == null || !summary.isStale(totals)) {
            return summary;
        }
        if (summary.isTruncated(totals)) {
            delete(batch, subject);
            totals.subjects--;
            return null;
        }
        SubjectSummary exact = corrected(batch, stream, totals, subject, summary);
        put(batch, subject, exact);
        return exact;
    }

    private static @Nullable Location moved(@Nullable Location place, long block, BitSet offsets) {
        long offset = place == null ? -1 : place.sequence() - block;
        return place != null && offset >= 0 && offset < offsets.length() && offsets.get((int) offset)
                ? new Location(place.sequence(), block, place.size())
                : place;
    }

    /** Removes offsets from a subject's row for a block. {@link #settle} must follow. */
    public void remove(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        if (!changing(batch, subject).isListed) {
            return;
        }
        Bytes key = SubjectRows.key(stream, subject, block);
        Bytes row = batch.get(SUBJECT_BLOCKS, key);
        if (row == null) {
            throw new IllegalStateException("stream " + stream + ": no index of block " + block + " for " + subject);
        }
        BitSet left = Offsets.decode(row);
        left.andNot(offsets);
        if (left.isEmpty()) {
            batch.delete(SUBJECT_BLOCKS, key);
        } else {
            batch.put(SUBJECT_BLOCKS, key, Offsets.encode(left));
        }
    }

    /** Deletes a subject's row for a block that is deleted entirely. {@link #settle} must follow. */
    public void drop(WriteBatch batch, Bytes subject, long block) {
        if (changing(batch, subject).isListed) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, block));
        }
    }

    /**
     * Updates a subject's summary after messages between two sequences (inclusive) were removed from the subject's
     * rows. Returns false if no message remains.
     *
     * @param fromOldest true if no message below {@code highest} remains
     */
    public boolean settle(
            WriteBatch batch, Bytes subject, long removed, long lowest, long highest, boolean fromOldest) {
        SubjectSummary summary = find(batch, subject);
        if (summary == null || summary.count < removed) {
            throw new IllegalStateException("stream " + stream + ": removed more than there is of " + subject);
        }
        summary.count -= removed;
        if (summary.count == 0) {
            delete(batch, subject);
            return false;
        }
        boolean isLastGone = highest >= summary.last.sequence();
        if (!summary.isListed) {
            summary.leave(isLastGone ? Objects.requireNonNull(summary.first) : summary.last);
            put(batch, subject, summary);
            return true;
        }
        if (isLastGone) {
            summary.last = lastPlace(batch, subject, summary);
        }
        if (summary.isTruncated(totals)) {
            delete(batch, subject);
            return false;
        }
        if (summary.count == 1) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, summary.last.block()));
            summary.leave(summary.last);
        } else if (!summary.isStale(totals) && (fromOldest || lowest <= summary.firstBound)) {
            // A stale summary keeps its bound, which shows that the count still needs correction.

            summary.firstBound = Math.max(summary.firstBound, (fromOldest ? highest : lowest) + 1);
            summary.first = null;
        }
        put(batch, subject, summary);
        return true;
    }

    /**
     * Builds up to format 5 could raise a subject's lower bound past messages that remained in or between merged
     * blocks.
     */
    public void repairBound(WriteBatch batch, Bytes subject, SubjectSummary summary) {
        long first = next(batch, stream, totals, subject, summary, 1);
        if (first > 0 && first < summary.firstBound) {
            put(batch, subject, summary.newest(summary.count, first));
        }
    }

    public void clear(WriteBatch batch) {
        Bytes prefix = StreamTables.prefix(stream);
        batch.deleteRange(SUBJECTS, prefix, prefix.prefixEnd());
        batch.deleteRange(SUBJECT_BLOCKS, prefix, prefix.prefixEnd());
        dropCache();
    }

    public long cachedBytes() {
        return SUMMARY_BYTES * kept.size() + gaps.bytes();
    }

    public void dropCache() {
        kept.clear();
        gaps.clear();
    }

    private void delete(WriteBatch batch, Bytes subject) {
        kept.remove(subject);
        batch.delete(SUBJECTS, summaryKey(stream, subject));
    }

    private void put(WriteBatch batch, Bytes subject, SubjectSummary summary) {
        batch.put(SUBJECTS, summaryKey(stream, subject), summary.encode());
        kept.put(subject, summary);
    }

    /** The newest remaining message, after the summary's last message was removed. */
    private Location lastPlace(Reads reads, Bytes subject, SubjectSummary summary) {
        long upTo = summary.last.sequence();
        for (long high = upTo; high >= 0; ) {
            RowGaps.Gap gap = gaps.below(subject, high);
            Location found = gap.upTo() < high ? lastPlace(reads, subject, summary, gap.upTo() + 1, high) : null;
            if (found != null) {
                gaps.lastRowIs(subject, found.block(), upTo);
                return found;
            }
            high = gap.from() - 1;
        }
        throw new IllegalStateException("stream " + stream + ": no index rows for " + subject);
    }

    /** Searches the blocks that start between two sequences (inclusive); returns null if they have no row. */
    private @Nullable Location lastPlace(Reads reads, Bytes subject, SubjectSummary summary, long low, long high) {
        try (SubjectRows rows = SubjectRows.backward(reads, stream, subject, summary, low, high)) {
            while (rows.next()) {
                long lastOffset = summary.last.sequence() - rows.block();
                int offset = rows.offsets().previousSetBit((int) Math.min(Integer.MAX_VALUE, lastOffset));
                if (offset >= 0) {
                    return new Location(rows.block() + offset, rows.block(), SubjectSummary.UNKNOWN_SIZE);
                }
            }
            return null;
        }
    }

    /**
     * The summary without the messages that a {@code PrefixTruncation} removed; some messages must remain. Counts
     * either the removed or the remaining messages, whichever range is shorter.
     */
    static SubjectSummary corrected(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary) {
        if (!summary.isStale(totals)) {
            return summary;
        }
        if (!summary.isListed
                || summary.last.sequence() - totals.truncatedAt < totals.truncatedAt - summary.firstBound) {
            return summary.newest(
                    count(reads, stream, totals, subject, summary, totals.truncatedAt), totals.truncatedAt);
        }
        SubjectRows gone = SubjectRows.backward(
                reads, stream, subject, summary, totals.lowestStart(summary.firstBound), totals.truncatedAt - 1);
        return summary.newest(summary.count - count(gone, summary.firstBound), totals.truncatedAt);
    }

    /** The summary as stored, possibly {@link SubjectSummary#isStale stale}. */
    public static @Nullable SubjectSummary stored(Reads reads, int stream, Bytes subject) {
        Bytes value = reads.get(SUBJECTS, summaryKey(stream, subject));
        return value == null ? null : SubjectSummary.decode(value);
    }

    /** The subject's first sequence at or after this one; 0 if there is none. */
    public static long next(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long from) {
        try (SubjectRows rows = SubjectRows.forward(reads, stream, totals, subject, summary, from)) {
            while (rows.next()) {
                int offset = rows.offsets().nextSetBit((int) Math.max(0, from - rows.block()));
                if (offset >= 0) {
                    return rows.block() + offset;
                }
            }
            return 0;
        }
    }

    /** The subject's last sequence at or before this one; 0 if there is none. */
    public static long last(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long upTo) {
        long[] last = {0};
        newest(reads, stream, totals, subject, summary, upTo, sequence -> {
            last[0] = sequence;
            return false;
        });
        return last[0];
    }

    private static long lowestRow(Totals totals, SubjectSummary summary) {
        return Math.max(totals.truncatedAt, totals.lowestStart(summary.firstBound));
    }

    /** Visits the subject's sequences at or before {@code upTo}, descending, while {@code goesOn} returns true. */
    public static void newest(
            Reads reads,
            int stream,
            Totals totals,
            Bytes subject,
            SubjectSummary summary,
            long upTo,
            LongPredicate goesOn) {
        if (upTo < Math.max(summary.firstBound, totals.truncatedAt)) {
            return;
        }
        try (SubjectRows rows =
                SubjectRows.backward(reads, stream, subject, summary, lowestRow(totals, summary), upTo)) {
            while (rows.next()) {
                BitSet offsets = rows.offsets();
                int last = (int) Math.min(Integer.MAX_VALUE, upTo - rows.block());
                for (int i = offsets.previousSetBit(last); i >= 0; i = offsets.previousSetBit(i - 1)) {
                    if (!goesOn.test(rows.block() + i)) {
                        return;
                    }
                }
            }
        }
    }

    /** How many messages of the subject there are at or after a sequence. */
    public static long count(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long from) {
        return count(SubjectRows.forward(reads, stream, totals, subject, summary, from), from);
    }

    private static long count(SubjectRows rows, long from) {
        long count = 0;
        try (rows) {
            while (rows.next()) {
                BitSet offsets = rows.offsets();
                if (rows.block() < from) {
                    offsets.clear(0, (int) Math.min(Integer.MAX_VALUE, from - rows.block()));
                }
                count += offsets.cardinality();
            }
        }
        return count;
    }

    /** The locations of up to {@code limit} of the subject's oldest messages, ascending, with unknown sizes. */
    public static List<Location> oldest(
            Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long limit) {
        List<Location> places = new ArrayList<>();
        long from = summary.firstBound;
        try (SubjectRows rows = SubjectRows.forward(reads, stream, totals, subject, summary, from)) {
            while (places.size() < limit && rows.next()) {
                BitSet offsets = rows.offsets();
                for (int i = offsets.nextSetBit((int) Math.max(0, from - rows.block()));
                        i >= 0 && places.size() < limit;
                        i = offsets.nextSetBit(i + 1)) {
                    places.add(new Location(rows.block() + i, rows.block(), SubjectSummary.UNKNOWN_SIZE));
                }
            }
        }
        return places;
    }

    /**
     * Whether finding the subjects that match a filter requires scanning more than {@code subjects} of them. Apply
     * depends on the result.
     */
    public static boolean walksMoreThan(Reads reads, int stream, Totals totals, SubjectFilter filter, long subjects) {
        if (totals.subjects <= subjects || !(filter.isAll() || filter.hasWildcard())) {
            return false;
        }
        Bytes low = summaryKey(stream, Bytes.utf8(SubjectMatches.commonPrefix(filter)));
        long seen = 0;
        try (Cursor rows = reads.scan(SUBJECTS, low, low.prefixEnd())) {
            while (seen <= subjects && rows.next()) {
                seen++;
            }
        }
        return seen > subjects;
    }

    private static Bytes summaryKey(int stream, Bytes subject) {
        return new BytesWriter(4 + subject.size()).i32(stream).bytes(subject).toBytes();
    }
}
