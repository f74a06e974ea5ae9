package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.Totals;
import java.util.List;
import java.util.function.Predicate;

/**
 * Deletes a stream's oldest blocks in bulk without reading them, if they hold more messages than one command removes
 * individually. The subject index is left unchanged: readers ignore the stale entries until {@link IndexSweep} has
 * removed them. One instance per command.
 */
public final class PrefixTruncation {
    /** Truncating a block costs one row, less than a tenth of the cost of one message in a {@link Removal}. */
    private static final int BLOCKS_PER_REMOVED = 10;

    /**
     * Up to this many commands' worth of messages may expire continuously. A sweep over all subjects could not keep up
     * with that, so such amounts are not truncated.
     */
    private static final int USUAL_EXPIRY = 10;

    private final StreamContent content;
    private final Totals totals;
    private final WriteBatch batch;
    private final IndexSweep sweep;
    private final Removal removal;

    // Totals of the blocks to be deleted.
    private long messages;
    private long bytes;
    private long deadBytes;
    private long end;

    public PrefixTruncation(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.batch = batch;
        sweep = new IndexSweep(content, batch, effects);
        totals = content.totals;
        removal = new Removal(content, position, batch, effects);
    }

    /** Truncates the stream below a sequence. Returns the number of messages removed. */
    long below(long sequence, Cause cause) {
        if (!isWorthIt(1, info -> info.lastSequence() < sequence)) {
            return 0;
        }
        // Handle the partly kept block first: after the truncation, each of its subjects would need a recount.
        BlockInfo last = content.blocks.holding(batch, sequence);
        for (long at = sequence - 1; last != null && last.holds(at); at--) {
            removal.mark(last, at);
        }
        return removal.commit(cause) + cut(cause);
    }

    /** Truncates the oldest blocks that exceed the stream's limits. */
    public void beyondLimits() {
        StreamLimits limits = content.config.limits();
        long excessMessages = Limits.excessMessages(limits, totals);
        long excessBytes = Limits.excessBytes(limits, totals);
        if (limits.discard() == Discard.OLD
                && !content.defersDiscarding()
                && isWorthIt(
                        1,
                        info -> messages + info.live() <= excessMessages || bytes + info.liveBytes() <= excessBytes)) {
            cut(Cause.LIMITS);
        }
    }

    /** Truncates the blocks stored at or before the cutoff, unless subject delete markers are enabled. */
    public void expired(long cutoffNanos) {
        if (content.config.features().deleteMarkerTtlNanos() == 0
                && isWorthIt(
                        USUAL_EXPIRY,
                        info -> info.lastTimeNanos() <= cutoffNanos
                                && info.ageless().isEmpty())) {
            cut(Cause.AGE);
        }
    }

    /**
     * Measures the blocks to be deleted. Returns false if that many commands could remove the messages individually.
     */
    private boolean isWorthIt(long commands, Predicate<BlockInfo> goes) {
        if (!content.appliesAtLeast(ApplyVersion.FORMAT_6)
                || totals.mayOverlap()
                || isLittle(totals.messages, totals.bytes, commands)) {
            return false;
        }
        measure(goes);
        return !isLittle(messages, bytes, commands) && !totals.hasWrongBounds;
    }

    private long cut(Cause cause) {
        SequenceRange range = new SequenceRange(totals.firstSequence, end - 1);
        content.blocks.clearBelow(batch, end);
        totals.truncatedAt = end;
        totals.hasStaleSummaries = true;
        totals.messages -= messages;
        totals.bytes -= bytes;
        totals.deadBytes -= deadBytes;
        totals.firstSequence = totals.messages == 0 ? totals.lastSequence + 1 : content.blocks.nextLive(batch, end);
        totals.write(batch, content.stream);
        sweep.begin();
        removal.report(cause, List.of(range));
        return messages;
    }

    private boolean isLittle(long count, long size, long commands) {
        return count <= commands * content.maxRemoved && size <= commands * Removal.MAX_READ;
    }

    private void measure(Predicate<BlockInfo> goes) {
        try (BlockLog.Blocks blocks = content.blocks.from(batch, totals.firstSequence)) {
            for (long left = (long) BLOCKS_PER_REMOVED * content.maxRemoved; left > 0 && blocks.next(); left--) {
                BlockInfo info = blocks.info();
                if (!goes.test(info)) {
                    return;
                }
                messages += info.live();
                bytes += info.liveBytes();
                deadBytes += info.deadBytes();
                end = info.lastSequence() + 1;
            }
        }
    }
}
