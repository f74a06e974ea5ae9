package io.tidemark.stream.state.read;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import org.jspecify.annotations.Nullable;

/** A cursor that reads every block and skips the messages that do not match the filter. */
final class BlockCursor implements MessageCursor {
    private final Reads reads;
    private final BlockLog log;
    private final SubjectFilter filter;
    private final long from;
    private final long to;
    private final BlockLog.Blocks blocks;
    private @Nullable BlockInfo info;
    private @Nullable MessageBlock block;
    private MessageBlock.@Nullable Walk walk;
    private Bytes lastSubject = Bytes.EMPTY;
    private boolean lastPasses;

    BlockCursor(Reads reads, BlockLog log, SubjectFilter filter, long from) {
        this(reads, log, filter, from, Long.MAX_VALUE);
    }

    /** Between two sequences (inclusive). */
    BlockCursor(Reads reads, BlockLog log, SubjectFilter filter, long from, long to) {
        this.to = to;
        this.reads = reads;
        this.log = log;
        this.filter = filter;
        this.from = from;
        blocks = log.from(reads, from);
    }

    @Override
    public boolean next() {
        while (!nextInBlock()) {
            if (nextBlock() == null) {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #next}, but stops at the end of the current block. */
    boolean nextInBlock() {
        MessageBlock.Walk current = walk;
        BlockInfo of = info;
        while (current != null && of != null && current.next()) {
            long sequence = of.firstSequence() + current.index();
            if (sequence >= from && sequence <= to && of.isAlive(sequence) && passes(current)) {
                return true;
            }
        }
        walk = null;
        return false;
    }

    /** Opens the next block; returns null if there is none. */
    @Nullable
    BlockInfo nextBlock() {
        if (!blocks.next() || blocks.info().firstSequence() > to) {
            return null;
        }
        BlockInfo opened = blocks.info();
        info = opened;
        block = log.block(reads, opened.firstSequence());
        walk = block.walk();
        return opened;
    }

    private boolean passes(MessageBlock.Walk current) {
        if (filter.isAll()) {
            return true;
        }
        Bytes subject = current.subjectBytes();
        if (!subject.equals(lastSubject)) {
            lastSubject = subject;
            lastPasses = filter.matches(subject.utf8());
        }
        return lastPasses;
    }

    @Override
    public StoredMessage message() {
        return BlockLog.message(walk, info);
    }

    @Override
    public @Nullable BlockSlice following() {
        if (info == null || block == null || walk == null || !filter.isAll()) {
            return null;
        }
        BlockSlice rest =
                BlockSlice.from(block, walk.index() + 1, info.firstSequence(), info.timeNanos(), info.deleted());
        return rest == null ? null : rest.atMost(to - rest.firstSequence() + 1);
    }

    @Override
    public void close() {
        blocks.close();
    }
}
