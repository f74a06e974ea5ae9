package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.SUBJECTS;
import static io.tidemark.stream.state.table.StreamTables.SUBJECT_BLOCKS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.SubjectSummary.Place;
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
 * Which messages of one stream have which subject: a summary per subject, and where that doesn't name them all, per subject
 * and block the positions of its live messages. The static part reads; an instance writes, with the summaries used last in
 * memory. One thread.
 */
public final class SubjectIndex {
    private static final int KEPT_SUMMARIES = 100_000;

    /** The size of a summary in memory, with a subject of a usual length. */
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

    /** @param isLimited whether the stream has a limit per subject */
    public SubjectIndex(int stream, Totals totals, BooleanSupplier isLimited) {
        this.stream = stream;
        this.totals = totals;
        this.isLimited = isLimited;
    }

    /**
     * Null where the subject has no message. The summary is the index's own: hands off. Without a limit per subject it may be
     * {@link SubjectSummary#isStale stale}: an append doesn't need the count, and correcting it takes a walk.
     */
    public @Nullable SubjectSummary find(Reads reads, Bytes subject) {
        SubjectSummary summary = cached(reads, subject);
        if (summary == null || summary.isCutOff(totals)) {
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
     * Adds a subject's messages of a new block.
     *
     * @param before the subject's summary; null where it had no message
     */
    public void add(
            WriteBatch batch,
            Bytes subject,
            @Nullable SubjectSummary before,
            long block,
            BitSet offsets,
            Place first,
            Place last) {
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

    /** A subject without messages may have a summary that the sweep behind a {@code PrefixTruncation} hasn't reached. */
    private void dropCutOff(WriteBatch batch, Bytes subject) {
        if (totals.hasStaleSummaries) {
            correct(batch, subject);
        }
    }

    /** Makes a message the only one of a subject that has no rows; {@code before} as for {@link #add}. */
    public void replace(WriteBatch batch, Bytes subject, @Nullable SubjectSummary before, Place only) {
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

    /** Writes a subject's part of a block into which messages were moved; {@link #drop} came before. */
    public void move(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        SubjectSummary summary = changing(batch, subject);
        summary.first = moved(summary.first, block, offsets);
        summary.last = Objects.requireNonNull(moved(summary.last, block, offsets));
        if (summary.isListed) {
            list(batch, subject, block, offsets);
        }
        put(batch, subject, summary);
    }

    /** The summary of a subject whose messages go or move. It stays stale where {@link #find} leaves it so. */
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

    /** Takes what a {@code PrefixTruncation} has removed out of a summary's row; null where nothing is left. The totals must be written after it. */
    public @Nullable SubjectSummary correct(WriteBatch batch, Bytes subject) {
        SubjectSummary summary = cached(batch, subject);
        if (summary == null || !summary.isStale(totals)) {
            return summary;
        }
        if (summary.isCutOff(totals)) {
            delete(batch, subject);
            totals.subjects--;
            return null;
        }
        SubjectSummary exact = corrected(batch, stream, totals, subject, summary);
        put(batch, subject, exact);
        return exact;
    }

    private static @Nullable Place moved(@Nullable Place place, long block, BitSet offsets) {
        long offset = place == null ? -1 : place.sequence() - block;
        return place != null && offset >= 0 && offset < offsets.length() && offsets.get((int) offset)
                ? new Place(place.sequence(), block, place.size())
                : place;
    }

    /** Takes positions out of a subject's part of a block; {@link #settle} must follow. */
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

    /** Drops a subject's part of a block that goes as a whole; {@link #settle} must follow. */
    public void drop(WriteBatch batch, Bytes subject, long block) {
        if (changing(batch, subject).isListed) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, block));
        }
    }

    /**
     * Corrects a subject's summary after messages between two sequences (inclusive) were taken out of its rows. Returns
     * false where none is left.
     *
     * @param fromOldest nothing below the highest one stays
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
        if (summary.isCutOff(totals)) {
            delete(batch, subject);
            return false;
        }
        if (summary.count == 1) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, summary.last.block()));
            summary.leave(summary.last);
        } else if (!summary.isStale(totals) && (fromOldest || lowest <= summary.firstBound)) {
            // A stale summary keeps its bound, which says that its count is still to be corrected.

            summary.firstBound = Math.max(summary.firstBound, (fromOldest ? highest : lowest) + 1);
            summary.first = null;
        }
        put(batch, subject, summary);
        return true;
    }

    /** Builds up to format 5 could move a subject's lower bound past messages that stayed in or between merged blocks. */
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

    /** The newest message that is left where the summary's last one has gone. */
    private Place lastPlace(Reads reads, Bytes subject, SubjectSummary summary) {
        long upTo = summary.last.sequence();
        for (long high = upTo; high >= 0; ) {
            RowGaps.Gap gap = gaps.below(subject, high);
            Place found = gap.upTo() < high ? lastPlace(reads, subject, summary, gap.upTo() + 1, high) : null;
            if (found != null) {
                gaps.lastRowIs(subject, found.block(), upTo);
                return found;
            }
            high = gap.from() - 1;
        }
        throw new IllegalStateException("stream " + stream + ": no index rows for " + subject);
    }

    /** In the blocks that start between two sequences (inclusive); null where they have no row. */
    private @Nullable Place lastPlace(Reads reads, Bytes subject, SubjectSummary summary, long low, long high) {
        try (SubjectRows rows = SubjectRows.backward(reads, stream, subject, summary, low, high)) {
            while (rows.next()) {
                long lastOffset = summary.last.sequence() - rows.block();
                int offset = rows.offsets().previousSetBit((int) Math.min(Integer.MAX_VALUE, lastOffset));
                if (offset >= 0) {
                    return new Place(rows.block() + offset, rows.block(), SubjectSummary.UNKNOWN_SIZE);
                }
            }
            return null;
        }
    }

    /** The summary without what a {@code PrefixTruncation} has removed, which isn't all. Counts what went or what stays: the shorter stretch. */
    static SubjectSummary corrected(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary) {
        if (!summary.isStale(totals)) {
            return summary;
        }
        if (!summary.isListed || summary.last.sequence() - totals.cutAt < totals.cutAt - summary.firstBound) {
            return summary.newest(count(reads, stream, totals, subject, summary, totals.cutAt), totals.cutAt);
        }
        SubjectRows gone = SubjectRows.backward(
                reads, stream, subject, summary, totals.lowestStart(summary.firstBound), totals.cutAt - 1);
        return summary.newest(summary.count - count(gone, summary.firstBound), totals.cutAt);
    }

    /** The summary as its row has it: perhaps {@link SubjectSummary#isStale stale}. */
    public static @Nullable SubjectSummary stored(Reads reads, int stream, Bytes subject) {
        Bytes value = reads.get(SUBJECTS, summaryKey(stream, subject));
        return value == null ? null : SubjectSummary.decode(value);
    }

    /** The subject's first sequence at or after this one; 0 where there is none. */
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

    /** The subject's last sequence at or before this one; 0 where there is none. */
    public static long last(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long upTo) {
        long[] last = {0};
        newest(reads, stream, totals, subject, summary, upTo, sequence -> {
            last[0] = sequence;
            return false;
        });
        return last[0];
    }

    private static long lowestRow(Totals totals, SubjectSummary summary) {
        return Math.max(totals.cutAt, totals.lowestStart(summary.firstBound));
    }

    /** Shows the subject's sequences at or before this one, descending, for as long as {@code goesOn} says. */
    public static void newest(
            Reads reads,
            int stream,
            Totals totals,
            Bytes subject,
            SubjectSummary summary,
            long upTo,
            LongPredicate goesOn) {
        if (upTo < Math.max(summary.firstBound, totals.cutAt)) {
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

    /** The first positions of the subject, ascending, at most {@code limit}; sizes unknown. */
    public static List<Place> oldest(
            Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long limit) {
        List<Place> places = new ArrayList<>();
        long from = summary.firstBound;
        try (SubjectRows rows = SubjectRows.forward(reads, stream, totals, subject, summary, from)) {
            while (places.size() < limit && rows.next()) {
                BitSet offsets = rows.offsets();
                for (int i = offsets.nextSetBit((int) Math.max(0, from - rows.block()));
                        i >= 0 && places.size() < limit;
                        i = offsets.nextSetBit(i + 1)) {
                    places.add(new Place(rows.block() + i, rows.block(), SubjectSummary.UNKNOWN_SIZE));
                }
            }
        }
        return places;
    }

    /** Whether finding the subjects that pass a filter means a walk over more than so many. Apply decides by it. */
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
