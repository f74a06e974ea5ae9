package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.Totals;
import java.util.List;
import java.util.TreeSet;

/**
 * Repairs a stream whose blocks {@link Totals#mayOverlap may overlap}. If one block encloses another, lookups miss the
 * outer block's messages after the inner block. One pass over all blocks splits the outer ones; each {@link #proceed}
 * does one step.
 */
public final class BlockOverlapRepair {
    private final StreamContent content;
    private final Totals totals;
    private final BlockRewriter rewriter;
    private final WriteBatch batch;
    private long work;
    private long bytes;

    public BlockOverlapRepair(StreamContent content, Position position, WriteBatch batch) {
        this.content = content;
        this.batch = batch;
        totals = content.totals;
        rewriter = new BlockRewriter(content, position, batch);
    }

    /** Checks about {@code limit} blocks, or moves that many messages. */
    public void proceed(long limit) {
        while (totals.mayOverlap() && work < limit && bytes < Removal.MAX_READ) {
            checkNext();
        }
        if (!totals.mayOverlap() && totals.messages > 0) {
            // Removal of the oldest messages may have skipped messages that the overlap hid.
            totals.firstSequence = content.blocks.nextLive(batch, 1);
        }
        totals.write(batch, content.stream);
    }

    private void checkNext() {
        BlockInfo outer;
        TreeSet<Long> enclosed = new TreeSet<>();
        try (BlockLog.Blocks blocks = content.blocks.startingFrom(batch, totals.checkedTo)) {
            if (!blocks.next()) {
                totals.checkedTo = Totals.ALL_CHECKED;
                return;
            }
            outer = blocks.info();
            while (blocks.next() && outer.holds(blocks.info().firstSequence())) {
                enclosed.add(blocks.info().firstSequence());
            }
        }
        work++;
        totals.checkedTo = outer.firstSequence() + 1;
        if (!enclosed.isEmpty()) {
            rewriter.rewrite(List.of(outer), enclosed);
            work += outer.live();
            bytes += outer.liveBytes();
        }
    }
}
