package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in byte order over the subjects that match a filter, with their summaries. Starts before the first. Must be
 * closed.
 */
public final class SubjectMatches implements AutoCloseable {
    private final Reads reads;
    private final int stream;
    private final Totals totals;
    private final SubjectFilter filter;
    private final @Nullable Cursor cursor;
    private final List<Map.Entry<Bytes, SubjectSummary>> literals = new ArrayList<>();
    private int nextLiteral;
    private long visitsLeft = Long.MAX_VALUE;
    private Bytes subject = Bytes.EMPTY;
    private @Nullable SubjectSummary summary;

    /** @param from earlier subjects are skipped */
    public SubjectMatches(Reads reads, int stream, Totals totals, SubjectFilter filter, Bytes from) {
        this.reads = reads;
        this.stream = stream;
        this.totals = totals;
        this.filter = filter;
        if (!filter.isAll() && !filter.hasWildcard()) {
            SortedMap<Bytes, SubjectSummary> sorted = new TreeMap<>();
            for (Subject each : filter.subjects()) {
                Bytes name = Bytes.utf8(each.text());
                SubjectSummary found = SubjectIndex.stored(reads, stream, name);
                if (found != null && !found.isTruncated(totals)) {
                    sorted.put(name, found);
                }
            }
            literals.addAll(sorted.tailMap(from).entrySet());
            cursor = null;
        } else {
            Bytes low = StreamTables.prefix(stream).concat(Bytes.utf8(commonPrefix(filter)));
            Bytes start = StreamTables.prefix(stream).concat(from);
            cursor = reads.scan(StreamTables.SUBJECTS, start.compareTo(low) > 0 ? start : low, low.prefixEnd());
        }
    }

    public boolean next() {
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
            summary = null;
            if (--visitsLeft < 0) {
                return false;
            }
            if ((filter.isAll() || filter.matches(subject.utf8()))
                    && (!totals.hasStaleSummaries || !stored().isTruncated(totals))) {
                return true;
            }
        }
        return false;
    }

    /** Restarts the iteration without reading again. Only for a filter of literal subjects. */
    public void rewind() {
        if (cursor != null) {
            throw new IllegalStateException("a walk over rows has no way back");
        }
        nextLiteral = 0;
    }

    public Bytes subject() {
        return subject;
    }

    /** Stops the scan after this many subjects, matching or not. */
    public void endAfter(long visits) {
        visitsLeft = visits;
    }

    public long visitsLeft() {
        return visitsLeft;
    }

    /** Whether {@link #endAfter} stopped the scan. {@link #subject} is then the first subject not examined. */
    public boolean hasEndedEarly() {
        return visitsLeft < 0;
    }

    /** The subject's newest message. Never reads index rows. */
    public SubjectSummary.Location last() {
        return stored().last;
    }

    /**
     * A summary for locating messages. Never reads index rows, so the count may be too high after a {@code
     * PrefixTruncation}.
     */
    public SubjectSummary bounds() {
        SubjectSummary row = stored();
        return row.isListed && row.isStale(totals) ? row.newest(row.count, totals.truncatedAt) : summary();
    }

    public SubjectSummary summary() {
        SubjectSummary exact = SubjectIndex.corrected(reads, stream, totals, subject, stored());
        summary = exact;
        return exact;
    }

    private SubjectSummary stored() {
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

    /** The prefix shared by all matching subjects. */
    static String commonPrefix(SubjectFilter filter) {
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
