package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.Totals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Rewrites mostly deleted blocks and merges small adjacent blocks, so that a stream's disk usage stays close to the
 * size of its messages. A pass covers all blocks when much of the data is dead, or the newest blocks when many are
 * small. Each {@link #proceed} does one step. Live messages keep their sequences and timestamps.
 */
public final class BlockCompaction {
    /** Dead bytes tolerated regardless of the live size, per message that one command may remove. */
    private static final long MIN_DEAD_BYTES_PER_STEP = 1600;

    private static final int MAX_BLOCK_BYTES = 256 << 10;

    private final StreamContent content;
    private final Totals totals;
    private final Position position;
    private final WriteBatch batch;

    public BlockCompaction(StreamContent content, Position position, WriteBatch batch) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        totals = content.totals;
    }

    /** Whether a pass is in progress or due. */
    public static boolean isNeeded(StreamContent content) {
        return content.totals.compactFrom > 0 || isMuchDead(content) || areManySmall(content);
    }

    private static boolean isMuchDead(StreamContent content) {
        Totals totals = content.totals;
        long allowed = 3 * totals.bytes + content.maxRemoved * MIN_DEAD_BYTES_PER_STEP;
        return totals.deadBytes > Math.max(allowed, 2 * totals.keptDeadBytes);
    }

    private static boolean areManySmall(StreamContent content) {
        return content.totals.smallBlocks * 10 > content.maxRemoved;
    }

    /** Runs the next step, of about {@code limit} messages. Returns whether any work was done. */
    public boolean proceed(long limit) {
        if (!isNeeded(content)) {
            return false;
        }
        if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            totals.checkedTo = Totals.ALL_CHECKED;
        }
        if (totals.compactFrom == 0) {
            totals.compactFrom = isMuchDead(content) ? totals.firstSequence : totals.mergedTo + 1;
            totals.compactTo = totals.lastSequence;
            totals.smallBlocks = 0;
        }
        long smallBlocks = totals.smallBlocks;
        long next = walk(limit);
        totals.smallBlocks = smallBlocks;
        totals.compactFrom = next;
        if (next == 0) {
            totals.mergedTo = totals.compactTo;
            totals.keptDeadBytes = totals.deadBytes;
        }
        totals.write(batch, content.stream);
        return true;
    }

    /** Returns the sequence to resume at; 0 if the pass is complete. */
    private long walk(long limit) {
        Group group = new Group();
        long looked = 0;
        long moved = 0;
        long bytes = 0;
        List<Group> groups = new ArrayList<>();
        long next = 0;
        try (BlockLog.Blocks blocks = content.blocks.from(batch, totals.compactFrom)) {
            while (next == 0 && blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.firstSequence() > totals.compactTo) {
                    break;
                }
                if (looked++ >= limit || moved >= limit || bytes >= Removal.MAX_READ) {
                    next = info.firstSequence();
                } else if (info.isSmall() || isMostlyDead(info)) {
                    if (!group.takes(info)) {
                        groups.add(group);
                        group = new Group();
                    }
                    group.add(info);
                    moved += info.live();
                    bytes += info.liveBytes() + info.deadBytes();
                } else if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
                    groups.add(group);
                    group = new Group();
                }
            }
        }
        groups.add(group);
        BlockRewriter rewriter = new BlockRewriter(content, position, batch);
        groups.stream()
                .filter(Group::isWorthIt)
                .forEach(each -> rewriter.rewrite(each.blocks, Collections.emptyNavigableSet()));
        return next;
    }

    /** Whether most of the block's messages or bytes are deleted, which makes a rewrite worthwhile. */
    private boolean isMostlyDead(BlockInfo info) {
        return info.live() < info.count() / 4.0
                || content.appliesAtLeast(ApplyVersion.FORMAT_6) && info.deadBytes() > 3 * info.liveBytes();
    }

    /** Adjacent blocks that are merged into one block or a few. */
    private final class Group {
        private final List<BlockInfo> blocks = new ArrayList<>();
        private long bytes;
        private long lastLive;

        boolean takes(BlockInfo next) {
            return blocks.isEmpty()
                    || bytes + next.liveBytes() <= MAX_BLOCK_BYTES
                            && next.nextLive(next.firstSequence()) - lastLive <= BlockRewriter.MAX_GAP;
        }

        void add(BlockInfo next) {
            blocks.add(next);
            bytes += next.liveBytes();
            lastLive = next.previousLive(next.lastSequence());
        }

        boolean isWorthIt() {
            return blocks.size() > 1 || blocks.size() == 1 && isMostlyDead(blocks.get(0));
        }
    }
}
