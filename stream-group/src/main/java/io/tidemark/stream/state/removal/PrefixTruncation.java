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
 * Removes a stream's oldest blocks at once and without reading them, where they hold more than one command removes one by one.
 * The subjects' index isn't touched: it is read as if it had been, until {@link IndexSweep} has done so. One command's.
 */
public final class PrefixTruncation {
    /** A block costs a cut a row, less than a tenth of what a message costs a {@link Removal}. */
    private static final int BLOCKS_PER_REMOVED = 10;

    /** Up to so many commands' worth may expire all the time, which a sweep of all subjects couldn't follow. */
    private static final int USUAL_EXPIRY = 10;

    private final StreamContent content;
    private final Totals totals;
    private final WriteBatch batch;
    private final IndexSweep sweep;
    private final Removal removal;

    // Of the blocks that go.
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

    /** Cuts off what lies below a sequence. Returns how many messages went. */
    long below(long sequence, Cause cause) {
        if (!isWorthIt(1, info -> info.lastSequence() < sequence)) {
            return 0;
        }
        // The block that stays in part comes first: behind the cut, each of its subjects would have to be counted anew.
        BlockInfo last = content.blocks.holding(batch, sequence);
        for (long at = sequence - 1; last != null && last.holds(at); at--) {
            removal.mark(last, at);
        }
        return removal.commit(cause) + cut(cause);
    }

    /** Cuts off the blocks that the stream's limits have no room for. */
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

    /** Cuts off the blocks that were stored at or before a time, unless their subjects are to get markers. */
    public void expired(long cutoffNanos) {
        if (content.config.features().deleteMarkerTtlNanos() == 0
                && isWorthIt(
                        USUAL_EXPIRY,
                        info -> info.lastTimeNanos() <= cutoffNanos
                                && info.ageless().isEmpty())) {
            cut(Cause.AGE);
        }
    }

    /** Measures the blocks that would go. False where so many commands would remove the same one by one. */
    private boolean isWorthIt(long commands, Predicate<BlockInfo> goes) {
        if (!content.follows(ApplyVersion.FORMAT_6)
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
        totals.cutAt = end;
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
