package io.tidemark.stream.state.removal;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Searches backward from the newest message for the oldest one that a purge with {@code keep} retains, within one
 * command's budget. Uses the subject index if that fits the budget, and otherwise scans messages. {@link
 * PendingDeletes} are not counted. One instance per command.
 */
final class PurgeKeepScan {
    /** Examining this many messages of a block costs about as much as reading one row. */
    private static final int MESSAGES_PER_ROW = 10;

    private final StreamContent content;
    private final Reads reads;
    private final SubjectFilter filter;
    private final long maxRows;
    private final PendingDeletes pendingDeletes;
    private final PriorityQueue<Long> highest = new PriorityQueue<>();
    private long offered;

    /** All messages from {@code end} on are kept, plus {@code keep} more below {@code end}. */
    record Bound(long end, long keep) {
        static final Bound ALL_SPARED = new Bound(0, 0);
    }

    PurgeKeepScan(StreamContent content, Reads reads, SubjectFilter filter, long maxRows) {
        this.content = content;
        this.reads = reads;
        this.filter = filter;
        this.maxRows = maxRows;
        pendingDeletes = content.pendingDeletes(reads);
    }

    /** Returns an equivalent bound with a lower {@code end}. */
    Bound lower(Bound from) {
        if (Long.compareUnsigned(from.keep, content.totals.messages) >= 0) {
            return Bound.ALL_SPARED;
        }
        Bound found = byIndex(from);
        return found == null ? byMessages(from) : found;
    }

    /** Returns null if the search would read too many rows. */
    private @Nullable Bound byIndex(Bound from) {
        long wanted = Math.min(from.keep, maxRows / 2);
        long stored = 0;
        try (SubjectMatches matches = new SubjectMatches(reads, content.stream, content.totals, filter, Bytes.EMPTY)) {
            matches.endAfter(maxRows);
            while (matches.next()) {
                SubjectSummary summary = matches.bounds();
                stored += summary.count;
                if (offered < maxRows && (highest.size() < wanted || summary.last.sequence() > highest.element())) {
                    String subject = matches.subject().utf8();
                    SubjectIndex.newest(
                            reads,
                            content.stream,
                            content.totals,
                            matches.subject(),
                            summary,
                            from.end - 1,
                            sequence -> !pendingDeletes.includes(subject, sequence) && offer(sequence, wanted));
                }
            }
            if (matches.hasEndedEarly()) {
                return null;
            }
        }
        if (stored <= from.keep || highest.size() < wanted) {
            return Bound.ALL_SPARED;
        }
        return offered < maxRows ? new Bound(highest.element(), from.keep - wanted) : null;
    }

    /** Returns whether the sequence is among the highest so far. */
    private boolean offer(long sequence, long wanted) {
        offered++;
        highest.add(sequence);
        return highest.size() <= wanted || highest.remove() != sequence;
    }

    private Bound byMessages(Bound from) {
        long keep = from.keep;
        long rows = 0;
        long bytes = 0;
        try (BlockLog.Blocks blocks = content.blocks.backwardFrom(reads, from.end - 1)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                List<Long> passing = passing(info, from.end);
                if (passing.size() >= keep) {
                    return new Bound(passing.get(passing.size() - (int) keep), 0);
                }
                if (info.firstSequence() <= content.totals.firstSequence) {
                    break;
                }
                keep -= passing.size();
                rows += 2L + info.count() / MESSAGES_PER_ROW;
                bytes += info.liveBytes() + info.deadBytes();
                if (rows >= maxRows || bytes >= Removal.MAX_READ) {
                    return new Bound(info.firstSequence(), keep);
                }
            }
        }
        return Bound.ALL_SPARED;
    }

    private List<Long> passing(BlockInfo info, long end) {
        List<Long> passing = new ArrayList<>();
        MessageBlock.Walk walk =
                content.blocks.block(reads, info.firstSequence()).walk();
        while (walk.next()) {
            long sequence = info.firstSequence() + walk.index();
            if (sequence < end
                    && info.isAlive(sequence)
                    && filter.matches(walk.subject())
                    && (pendingDeletes.isEmpty() || !pendingDeletes.includes(walk.subject(), sequence))) {
                passing.add(sequence);
            }
        }
        return passing;
    }
}
