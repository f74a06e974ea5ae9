package io.tidemark.stream.state.read;

import io.tidemark.storage.Reads;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerInterest;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.RemovalRows;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages that an unfinished removal by age or by loss of interest has not yet reached. Readers skip them; apply
 * treats them as present, as all builds do. Unlike a purge, such a removal may keep older messages of the same subject.
 * Reflects one view; not thread-safe.
 */
public final class PendingExpiry {
    private final Reads reads;
    private final int stream;
    private final BlockLog blocks;

    /** Messages stored at or before this time have expired; 0 if none have. */
    private final long cutoffNanos;

    /** The range that may hold messages that no consumer needs; null if there is none. */
    private final @Nullable SequenceRange unswept;

    private @Nullable BlockInfo block;
    private @Nullable FilterTree<ConsumerInterest> consumers;

    private PendingExpiry(Reads reads, int stream, BlockLog blocks, @Nullable SequenceRange unswept) {
        this.reads = reads;
        this.stream = stream;
        this.blocks = blocks;
        this.unswept = unswept;
        cutoffNanos = blocks.totals().expireAtNanos;
    }

    /**
     * Returns null if no such removal is in progress.
     *
     * @param byInterest if false, only expiry by age is checked, which saves reading a row
     */
    static @Nullable PendingExpiry find(Reads reads, int stream, BlockLog blocks, boolean byInterest) {
        SequenceRange unswept = byInterest ? RemovalRows.unswept(reads, stream) : null;
        return unswept == null && blocks.totals().expireAtNanos == 0
                ? null
                : new PendingExpiry(reads, stream, blocks, unswept);
    }

    boolean includes(String subject, long sequence) {
        return isTooOld(sequence) || isUnneeded(subject, sequence);
    }

    /** Given a message pending expiry, the highest lower sequence at which a message of the subject may survive. */
    long nextBelow(String subject, long sequence) {
        boolean isBelowAllNeeds = isUnswept(sequence)
                && Stream.concat(consumers().all().stream(), consumers().filtered(subject).stream())
                        .allMatch(needs -> needs.first() >= sequence);
        return isBelowAllNeeds ? Objects.requireNonNull(unswept).first() - 1 : sequence - 1;
    }

    private boolean isUnswept(long sequence) {
        return unswept != null && sequence >= unswept.first() && sequence <= unswept.last();
    }

    private boolean isTooOld(long sequence) {
        if (cutoffNanos == 0) {
            return false;
        }
        BlockInfo info = block != null && block.holds(sequence) ? block : blocks.holding(reads, sequence);
        block = info;
        if (info == null
                || info.timeNanos() > cutoffNanos
                || info.ageless().get((int) (sequence - info.firstSequence()))) {
            return false;
        }
        return info.lastTimeNanos() <= cutoffNanos
                || blocks.walkTo(reads, info, sequence).timeNanos(info.timeNanos()) <= cutoffNanos;
    }

    private boolean isUnneeded(String subject, long sequence) {
        return isUnswept(sequence)
                && !isNeeded(sequence, consumers().all())
                && !isNeeded(sequence, consumers().filtered(subject));
    }

    private static boolean isNeeded(long sequence, Set<ConsumerInterest> by) {
        return by.stream().anyMatch(needs -> needs.includes(sequence));
    }

    private FilterTree<ConsumerInterest> consumers() {
        if (consumers == null) {
            consumers = new FilterTree<>();
            ConsumerReader reader = new ConsumerReader(reads, stream);
            for (String id : reader.ids()) {
                ConsumerSnapshot consumer = Objects.requireNonNull(reader.outline(id));
                consumers.add(
                        SubjectFilter.of(consumer.config().filterSubjects()),
                        new ConsumerInterest(reads, stream, consumer));
            }
        }
        return consumers;
    }
}
