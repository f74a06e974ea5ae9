package io.tidemark.stream.state;

import static io.tidemark.stream.state.StreamTables.SUBJECTS;
import static io.tidemark.stream.state.StreamTables.SUBJECT_BLOCKS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.Subject;
import io.tidemark.stream.model.SubjectFilter;
import io.tidemark.stream.state.SubjectSummary.Place;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which messages of one stream have which subject: a summary per subject, and where that doesn't name them all, per subject
 * and block the positions of its live messages. The static part reads; an instance writes, with the summaries used last in
 * memory. One thread.
 */
final class SubjectIndex {
    private static final int KEPT_SUMMARIES = 100_000;

    /** The size of a summary in memory, with a subject of a usual length. */
    private static final long SUMMARY_BYTES = 250;

    private final int stream;
    private final Map<Bytes, SubjectSummary> kept = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, SubjectSummary> eldest) {
            return size() > KEPT_SUMMARIES;
        }
    };

    SubjectIndex(int stream) {
        this.stream = stream;
    }

    /** Null where the subject has no message. The summary is the index's own: hands off. */
    @Nullable
    SubjectSummary find(Reads reads, Bytes subject) {
        SubjectSummary known = kept.get(subject);
        if (known != null) {
            return known;
        }
        SubjectSummary read = summary(reads, stream, subject);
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
    void add(
            WriteBatch batch,
            Bytes subject,
            @Nullable SubjectSummary before,
            long block,
            BitSet offsets,
            Place first,
            Place last) {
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

    private void list(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        batch.put(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, block), Offsets.encode(offsets));
    }

    /** Writes a subject's part of a block into which messages were moved; {@link #drop} came before. */
    void move(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        SubjectSummary summary = known(batch, subject);
        summary.first = moved(summary.first, block, offsets);
        summary.last = Objects.requireNonNull(moved(summary.last, block, offsets));
        if (summary.isListed) {
            list(batch, subject, block, offsets);
        }
        put(batch, subject, summary);
    }

    private SubjectSummary known(Reads reads, Bytes subject) {
        SubjectSummary summary = find(reads, subject);
        if (summary == null) {
            throw new IllegalStateException("stream " + stream + ": no summary of " + subject);
        }
        return summary;
    }

    private static @Nullable Place moved(@Nullable Place place, long block, BitSet offsets) {
        long offset = place == null ? -1 : place.sequence() - block;
        return place != null && offset >= 0 && offset < offsets.length() && offsets.get((int) offset)
                ? new Place(place.sequence(), block, place.size())
                : place;
    }

    /** Takes positions out of a subject's part of a block; {@link #settle} must follow. */
    void remove(WriteBatch batch, Bytes subject, long block, BitSet offsets) {
        if (!known(batch, subject).isListed) {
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
    void drop(WriteBatch batch, Bytes subject, long block) {
        if (known(batch, subject).isListed) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, block));
        }
    }

    /**
     * Corrects a subject's summary after messages between two sequences (inclusive) were taken out of its rows. Returns
     * false where none is left.
     *
     * @param fromOldest nothing below the highest one stays
     */
    boolean settle(WriteBatch batch, Bytes subject, long removed, long lowest, long highest, boolean fromOldest) {
        SubjectSummary summary = find(batch, subject);
        if (summary == null || summary.count < removed) {
            throw new IllegalStateException("stream " + stream + ": removed more than there is of " + subject);
        }
        summary.count -= removed;
        if (summary.count == 0) {
            kept.remove(subject);
            batch.delete(SUBJECTS, summaryKey(stream, subject));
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
        if (summary.count == 1) {
            batch.delete(SUBJECT_BLOCKS, SubjectRows.key(stream, subject, summary.last.block()));
            summary.leave(summary.last);
        } else if (fromOldest || lowest <= summary.firstBound) {
            summary.firstBound = Math.max(summary.firstBound, (fromOldest ? highest : lowest) + 1);
            summary.first = null;
        }
        put(batch, subject, summary);
        return true;
    }

    void clear(WriteBatch batch) {
        Bytes prefix = StreamTables.prefix(stream);
        batch.deleteRange(SUBJECTS, prefix, prefix.prefixEnd());
        batch.deleteRange(SUBJECT_BLOCKS, prefix, prefix.prefixEnd());
        dropCache();
    }

    long cachedBytes() {
        return SUMMARY_BYTES * kept.size();
    }

    void dropCache() {
        kept.clear();
    }

    private void put(WriteBatch batch, Bytes subject, SubjectSummary summary) {
        batch.put(SUBJECTS, summaryKey(stream, subject), summary.encode());
        kept.put(subject, summary);
    }

    private Place lastPlace(Reads reads, Bytes subject, SubjectSummary summary) {
        long upTo = summary.last.sequence();
        try (SubjectRows rows = SubjectRows.backward(reads, stream, subject, summary, 0, upTo)) {
            while (rows.next()) {
                int offset = rows.offsets().previousSetBit((int) Math.min(Integer.MAX_VALUE, upTo - rows.block()));
                if (offset >= 0) {
                    return new Place(rows.block() + offset, rows.block(), SubjectSummary.UNKNOWN_SIZE);
                }
            }
        }
        throw new IllegalStateException("stream " + stream + ": no index rows for " + subject);
    }

    static @Nullable SubjectSummary summary(Reads reads, int stream, Bytes subject) {
        Bytes value = reads.get(SUBJECTS, summaryKey(stream, subject));
        return value == null ? null : SubjectSummary.decode(value);
    }

    /** The subject's first sequence at or after this one; 0 where there is none. */
    static long next(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long from) {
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
    static long last(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long upTo) {
        try (SubjectRows rows =
                SubjectRows.backward(reads, stream, subject, summary, totals.lowestStart(summary.firstBound), upTo)) {
            while (rows.next()) {
                int offset = rows.offsets().previousSetBit((int) Math.min(Integer.MAX_VALUE, upTo - rows.block()));
                if (offset >= 0) {
                    return rows.block() + offset;
                }
            }
            return 0;
        }
    }

    /** How many messages of the subject there are at or after a sequence. */
    static long count(Reads reads, int stream, Totals totals, Bytes subject, SubjectSummary summary, long from) {
        long count = 0;
        try (SubjectRows rows = SubjectRows.forward(reads, stream, totals, subject, summary, from)) {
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
    static List<Place> oldest(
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

    /** The subjects that pass, with their summaries, sorted as bytes. Close it. */
    static Matches matching(Reads reads, int stream, SubjectFilter filter) {
        return new Matches(reads, stream, filter, Bytes.EMPTY);
    }

    /** As the other one, from a subject on. */
    static Matches matching(Reads reads, int stream, SubjectFilter filter, Bytes from) {
        return new Matches(reads, stream, filter, from);
    }

    /** Whether finding the subjects that pass a filter with wildcards means looking at more than so many. */
    static boolean walksMoreThan(Reads reads, int stream, SubjectFilter filter, int subjects) {
        Bytes low = summaryKey(stream, Bytes.utf8(Matches.commonPrefix(filter)));
        int seen = 0;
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

    /** A walk over the subjects that pass a filter. Starts before the first. */
    static final class Matches implements AutoCloseable {
        private final SubjectFilter filter;
        private final @Nullable Cursor cursor;
        private final List<Map.Entry<Bytes, SubjectSummary>> literals = new ArrayList<>();
        private int nextLiteral;
        private Bytes subject = Bytes.EMPTY;
        private @Nullable SubjectSummary summary;

        private Matches(Reads reads, int stream, SubjectFilter filter, Bytes from) {
            this.filter = filter;
            boolean literal =
                    !filter.isAll() && filter.subjects().stream().noneMatch(each -> Subject.hasWildcard(each.text()));
            if (literal) {
                SortedMap<Bytes, SubjectSummary> sorted = new TreeMap<>();
                for (Subject each : filter.subjects()) {
                    Bytes name = Bytes.utf8(each.text());
                    SubjectSummary found = SubjectIndex.summary(reads, stream, name);
                    if (found != null) {
                        sorted.put(name, found);
                    }
                }
                literals.addAll(sorted.tailMap(from).entrySet());
                cursor = null;
            } else {
                Bytes low = StreamTables.prefix(stream).concat(Bytes.utf8(commonPrefix(filter)));
                Bytes start = StreamTables.prefix(stream).concat(from);
                cursor = reads.scan(SUBJECTS, start.compareTo(low) > 0 ? start : low, low.prefixEnd());
            }
        }

        boolean next() {
            if (cursor == null) {
                if (nextLiteral == literals.size()) {
                    return false;
                }
                Map.Entry<Bytes, SubjectSummary> entry = literals.get(nextLiteral++);
                subject = entry.getKey();
                summary = entry.getValue();
                return true;
            }
            while (cursor.next()) {
                subject = cursor.key().slice(4, cursor.key().size());
                if (filter.isAll() || filter.matches(subject.utf8())) {
                    summary = null;
                    return true;
                }
            }
            return false;
        }

        Bytes subject() {
            return subject;
        }

        SubjectSummary summary() {
            SubjectSummary known = summary;
            if (known == null) {
                if (cursor == null) {
                    throw new IllegalStateException("before the first subject");
                }
                known = SubjectSummary.decode(cursor.value());
                summary = known;
            }
            return known;
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
            }
        }

        /** What all subjects that pass begin with. */
        private static String commonPrefix(SubjectFilter filter) {
            if (filter.isAll()) {
                return "";
            }
            String common = literalPrefix(filter.subjects().get(0).text());
            for (Subject each : filter.subjects()) {
                String prefix = literalPrefix(each.text());
                int same = 0;
                while (same < common.length() && same < prefix.length() && common.charAt(same) == prefix.charAt(same)) {
                    same++;
                }
                common = common.substring(0, same);
            }
            return Character.isHighSurrogate(common.isEmpty() ? ' ' : common.charAt(common.length() - 1))
                    ? common.substring(0, common.length() - 1)
                    : common;
        }

        private static String literalPrefix(String subject) {
            int start = 0;
            while (start < subject.length()) {
                int end = subject.indexOf('.', start);
                String token = subject.substring(start, end < 0 ? subject.length() : end);
                if (token.equals("*") || token.equals(">")) {
                    return subject.substring(0, start);
                }
                if (end < 0) {
                    return subject;
                }
                start = end + 1;
            }
            return subject;
        }
    }
}
