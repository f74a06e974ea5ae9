package io.tidemark.stream.state.read;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectRows;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.BitSet;
import java.util.PriorityQueue;

/**
 * Finds the sequences of the next messages that match a filter, reading as little as possible. Nearby blocks are
 * scanned first. If too few messages match there, the subject index finds the next matches at any distance. A literal
 * filter that starts far from the end checks the subject summaries first, to learn where the subjects start and whether
 * they are sparse.
 */
final class PositionScan {
    /** The number of nearby messages to scan before using the index. */
    private static final long MAX_VISITED = 4096;

    /** If fewer than one in this many messages match, the index is cheaper. */
    private static final int MAX_PER_FOUND = 32;

    private final Reads reads;
    private final int stream;
    private final BlockLog blocks;
    private final StreamReader.Runs runs;
    private int found;

    PositionScan(Reads reads, int stream, BlockLog blocks, StreamReader.Runs runs) {
        this.reads = reads;
        this.stream = stream;
        this.blocks = blocks;
        this.runs = runs;
    }

    /**
     * Finds about {@code limit} runs between two sequences. Returns the sequence up to which the result is complete.
     */
    long find(SubjectFilter filter, long from, long to, int limit) {
        if (from > to) {
            return to;
        }
        if (filter.isAll()) {
            return findAll(from, to, limit);
        }
        Totals totals = blocks.totals();
        if (to - from < MAX_VISITED || filter.hasWildcard() || totals.awaitsRepair()) {
            return findFromNear(filter, from, to, limit);
        }
        try (SubjectMatches named = subjects(filter)) {
            long first = to + 1;
            long messages = 0;
            while (named.next()) {
                if (named.last().sequence() >= from) {
                    first = Math.min(first, named.bounds().firstBound);
                    messages += named.bounds().count;
                }
            }
            named.rewind();
            long start = Math.max(from, first);
            return messages * MAX_PER_FOUND <= to - start || start > to
                    ? findByIndex(named, start, to, limit)
                    : findFromNear(filter, start, to, limit);
        }
    }

    /** The first match at or after a sequence, using only the index; the stream's last sequence if there is none. */
    static long nextByIndex(Reads reads, int stream, BlockLog blocks, SubjectFilter filter, long from) {
        PositionScan scan = new PositionScan(reads, stream, blocks, (first, last) -> {});
        try (SubjectMatches matches = scan.subjects(filter)) {
            return scan.findByIndex(matches, from, blocks.totals().lastSequence, 1);
        }
    }

    private SubjectMatches subjects(SubjectFilter filter) {
        return new SubjectMatches(reads, stream, blocks.totals(), filter, Bytes.EMPTY);
    }

    private long findFromNear(SubjectFilter filter, long from, long to, int limit) {
        long visitedTo = findNear(filter, from, to, limit);
        boolean isDense = (long) found * MAX_PER_FOUND >= visitedTo - from;
        if (isDense || visitedTo >= to) {
            return visitedTo;
        }
        try (SubjectMatches matches = subjects(filter)) {
            return findByIndex(matches, visitedTo + 1, to, limit);
        }
    }

    private long findAll(long from, long to, int limit) {
        try (BlockLog.Blocks each = blocks.from(reads, from)) {
            while (each.next()) {
                BlockInfo info = each.info();
                if (info.firstSequence() > to) {
                    return to;
                }
                long end = Math.min(to, info.lastSequence());
                for (long at = info.nextLive(from); at > 0 && at <= end; ) {
                    int gap = info.deleted().nextSetBit((int) (at - info.firstSequence()));
                    long last = gap < 0 ? end : Math.min(end, info.firstSequence() + gap - 1);
                    add(at, last);
                    at = last == info.lastSequence() ? 0 : info.nextLive(last + 1);
                }
                if (found >= limit) {
                    return end;
                }
            }
            return to;
        }
    }

    private long findNear(SubjectFilter filter, long from, long to, int limit) {
        long visited = 0;
        try (BlockLog.Blocks each = blocks.from(reads, from)) {
            while (each.next()) {
                BlockInfo info = each.info();
                if (info.firstSequence() > to) {
                    return to;
                }
                visited += info.count();
                findIn(filter, info, from, to);
                if (found >= limit || visited >= MAX_VISITED) {
                    return Math.min(to, info.lastSequence());
                }
            }
            return to;
        }
    }

    private void findIn(SubjectFilter filter, BlockInfo info, long from, long to) {
        MessageBlock.Walk walk = blocks.block(reads, info.firstSequence()).walk();
        Bytes subject = Bytes.EMPTY;
        boolean passes = false;
        while (walk.next()) {
            long sequence = info.firstSequence() + walk.index();
            if (sequence < from || sequence > to || !info.isAlive(sequence)) {
                continue;
            }
            Bytes next = walk.subjectBytes();
            if (!next.equals(subject)) {
                subject = next;
                passes = filter.matches(subject.utf8());
            }
            if (passes) {
                add(sequence, sequence);
            }
        }
    }

    /** Finds the lowest sequences across all matching subjects. */
    private long findByIndex(SubjectMatches matches, long from, long to, int limit) {
        PriorityQueue<Long> lowest = new PriorityQueue<>((one, other) -> Long.compare(other, one));
        while (matches.next()) {
            SubjectSummary summary = matches.bounds();
            boolean isFull = lowest.size() >= limit;
            if (summary.last.sequence() >= from && !(isFull && summary.firstBound > lowest.element())) {
                collect(matches.subject(), summary, from, to, limit, lowest);
            }
        }
        long end = lowest.size() < limit ? to : lowest.element();
        lowest.stream().sorted().forEach(sequence -> add(sequence, sequence));
        return end;
    }

    private void collect(
            Bytes subject, SubjectSummary summary, long from, long to, int limit, PriorityQueue<Long> lowest) {
        if (summary.count == 1) {
            offer(summary.last.sequence(), to, limit, lowest);
            return;
        }
        try (SubjectRows rows = SubjectRows.forward(
                reads, stream, blocks.totals(), subject, summary, Math.max(from, summary.firstBound))) {
            while (rows.next()) {
                BitSet offsets = rows.offsets();
                int start = (int) Math.max(0, from - rows.block());
                for (int i = offsets.nextSetBit(start); i >= 0; i = offsets.nextSetBit(i + 1)) {
                    if (!offer(rows.block() + i, to, limit, lowest)) {
                        return;
                    }
                }
            }
        }
    }

    /** Returns false if neither this sequence nor a later one can be among the lowest. */
    private static boolean offer(long sequence, long to, int limit, PriorityQueue<Long> lowest) {
        if (sequence > to || lowest.size() >= limit && sequence > lowest.element()) {
            return false;
        }
        lowest.add(sequence);
        if (lowest.size() > limit) {
            lowest.remove();
        }
        return true;
    }

    private void add(long first, long last) {
        runs.add(first, last);
        found++;
    }
}
