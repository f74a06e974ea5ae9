package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the key spans of live ranges in which large values were deleted. RocksDB frees that space only by compaction,
 * and compacts only under write load. A range deletion, or a finished burst of single deletions, therefore needs a
 * manual compaction. Thread-safe.
 */
final class Deletions {
    /** The number of single deletions that justifies a compaction. */
    private static final int MANY = 256;

    /** If deletions never pause, their spans are still compacted once per this many checks. */
    static final int LOOKS_PER_SWEEP = 240;

    private final Map<Part, Noted> noted = new HashMap<>();
    private long looks;

    /** The bounds are database keys, including the range prefix. */
    record Span(Table table, Bytes begin, Bytes end) {
        private Span with(Span other) {
            return new Span(
                    table,
                    begin.compareTo(other.begin) <= 0 ? begin : other.begin,
                    end.compareTo(other.end) >= 0 ? end : other.end);
        }
    }

    private record Part(Table table, int range, boolean isWholeSpan) {}

    /** @param isRecent whether anything was deleted since the last check */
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

    /**
     * Returns the spans to compact now. Called periodically; a burst of deletions is finished after a full interval
     * without any.
     */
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
