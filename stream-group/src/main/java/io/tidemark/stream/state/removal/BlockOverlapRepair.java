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
 * Repairs a stream whose blocks {@link Totals#mayOverlap may overlap}: what a block held behind one that it enclosed wasn't
 * found. One walk through all blocks splits the outer ones, a part with each {@link #proceed}.
 */
public final class BlockOverlapRepair {
    private final StreamContent content;
    private final Totals totals;
    private final BlockRewriter rewriting;
    private final WriteBatch batch;
    private long work;
    private long bytes;

    public BlockOverlapRepair(StreamContent content, Position position, WriteBatch batch) {
        this.content = content;
        this.batch = batch;
        totals = content.totals;
        rewriting = new BlockRewriter(content, position, batch);
    }

    /** Looks at about {@code limit} blocks, or moves as many messages. */
    public void proceed(long limit) {
        while (totals.mayOverlap() && work < limit && bytes < Removal.MAX_READ) {
            checkNext();
        }
        if (!totals.mayOverlap() && totals.messages > 0) {
            // Removing the oldest may have passed over what wasn't found.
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
            rewriting.rewrite(List.of(outer), enclosed);
            work += outer.live();
            bytes += outer.liveBytes();
        }
    }
}
