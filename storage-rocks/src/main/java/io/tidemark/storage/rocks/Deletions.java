package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Where large values were deleted inside ranges that live on. RocksDB frees them when it compacts, and it compacts only while
 * much is written: so a deleted span, and many deletions that have come to an end, need a compaction of their own. Any thread.
 */
final class Deletions {
    /** Single deletions that are worth a compaction. */
    private static final int MANY = 256;

    /** Deletions that never come to an end are due at every so many looks. */
    static final int LOOKS_PER_SWEEP = 240;

    private final Map<Part, Noted> noted = new HashMap<>();
    private long looks;

    /** Keys as the database has them. */
    record Span(Table table, Bytes begin, Bytes end) {
        private Span with(Span other) {
            return new Span(
                    table,
                    begin.compareTo(other.begin) <= 0 ? begin : other.begin,
                    end.compareTo(other.end) >= 0 ? end : other.end);
        }
    }

    private record Part(Table table, int range, boolean isWholeSpan) {}

    /** @param isRecent whether something was deleted since the last look */
    private record Noted(Span span, long count, boolean isRecent) {}

    void key(Table table, int range, byte[] key) {
        note(new Part(table, range, false), key, key);
    }

    void span(Table table, int range, byte[] begin, byte[] end) {
        note(new Part(table, range, true), begin, end);
    }

    private synchronized void note(Part part, byte[] begin, byte[] end) {
        noted.merge(
                part,
                new Noted(new Span(part.table, Bytes.wrap(begin), Bytes.wrap(end)), 1, true),
                (before, next) -> new Noted(before.span.with(next.span), before.count + 1, true));
    }

    /** What is to be compacted now. Called at intervals: deletions have ended once a whole one has passed without any. */
    synchronized List<Span> takeDue() {
        looks++;
        boolean sweeps = looks % LOOKS_PER_SWEEP == 0;
        List<Span> due = new ArrayList<>();
        Map.copyOf(noted).forEach((part, seen) -> {
            if ((part.isWholeSpan || seen.count >= MANY) && (sweeps || !seen.isRecent)) {
                due.add(seen.span);
                noted.remove(part);
            }
        });
        if (sweeps) {
            noted.clear();
        }
        noted.replaceAll((part, seen) -> new Noted(seen.span, seen.count, false));
        return due;
    }
}
