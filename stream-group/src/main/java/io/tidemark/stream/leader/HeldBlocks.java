package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.MessageBlock;
import io.tidemark.stream.model.StoredMessage;
import io.tidemark.stream.state.StoredBlock;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds a stream's messages for its consumers: in the blocks that are in memory, or in the store, of which a block is read
 * once for all messages in it. What it holds belongs to the node's {@link BlockCache}, which may take it away at any time.
 */
final class HeldBlocks {
    /** Places of blocks that the cache took away are dropped once there are so many. */
    private static final int MIN_SWEPT = 256;

    private final BlockCache cache;
    private final TreeMap<Long, Block> blocks = new TreeMap<>();
    private final Removals removals = new Removals();
    private @Nullable Block recent;
    private boolean mayHoldDoomed = true;
    private boolean mayAwaitRepair = true;
    private long last;
    private int sweptAbove = MIN_SWEPT;

    HeldBlocks(BlockCache cache, long last) {
        this.cache = cache;
        this.last = last;
    }

    /** The last sequence that arrived. */
    long last() {
        return last;
    }

    /** Returns false where the block was known before. */
    boolean arrived(MessagesArrived arrived, boolean isRead) {
        long first = arrived.firstSequence();
        if (first <= last) {
            return false;
        }
        last = first + arrived.block().count() - 1;
        if (isRead) {
            hold(new Block(first, arrived.timeNanos(), new BitSet(), cache.hold(arrived.block()), last));
        }
        return true;
    }

    /** Takes the place of the blocks that it was merged from: a removal reaches only one block for each sequence. */
    private void hold(Block block) {
        Map.Entry<Long, Block> before = blocks.floorEntry(block.first);
        long from = before != null && before.getValue().holds(block.first) ? before.getKey() : block.first;
        Map<Long, Block> replaced = blocks.subMap(from, block.last + 1);
        replaced.values().forEach(each -> cache.release(each.held));
        replaced.clear();
        blocks.put(block.first, block);
        recent = block;
        if (blocks.size() > sweptAbove) {
            blocks.values().removeIf(each -> each.held.block() == null);
            sweptAbove = Math.max(MIN_SWEPT, 2 * blocks.size());
        }
    }

    /** A command has left something to later ones. */
    void unfinished() {
        mayHoldDoomed = true;
    }

    /** False where {@link #holdsDoomed} is known to be. */
    boolean mayHoldDoomed() {
        return mayHoldDoomed;
    }

    /** Whether some messages are still found although they are removed for clients. */
    boolean holdsDoomed(RunView view) {
        mayHoldDoomed = mayHoldDoomed && !view.reader().doomed().isEmpty();
        return mayHoldDoomed;
    }

    /** Whether messages can't be read in order yet. */
    boolean awaitsRepair(RunView view) {
        mayAwaitRepair = mayAwaitRepair && view.reader().awaitsRepair();
        return mayAwaitRepair;
    }

    /** The cache that all streams of the node share. */
    BlockCache cache() {
        return cache;
    }

    Removals removals() {
        return removals;
    }

    void removed(SequenceRange range) {
        removals.add(range.last());
        Map.Entry<Long, Block> start = blocks.floorEntry(range.first());
        long from = start == null ? range.first() : start.getKey();
        for (Block block : blocks.subMap(from, true, range.last(), true).values()) {
            long first = Math.max(block.first, range.first());
            long end = Math.min(block.last, range.last()) + 1;
            if (first < end) {
                block.deleted.set((int) (first - block.first), (int) (end - block.first));
            }
        }
    }

    /** Null where the message isn't there (any more). */
    @Nullable
    StoredMessage find(long sequence, RunView view) {
        Block block = holding(sequence);
        MessageBlock content = block == null ? null : block.held.block();
        if (block == null || content == null) {
            StoredBlock stored = view.reader().blockOf(sequence);
            if (stored == null) {
                return null;
            }
            content = stored.block();
            block = new Block(
                    stored.firstSequence(),
                    stored.timeNanos(),
                    stored.deleted(),
                    cache.hold(content),
                    stored.firstSequence() + content.count() - 1);
            if (!awaitsRepair(view)) {
                hold(block);
            }
        }
        int index = (int) (sequence - block.first);
        return block.deleted.get(index) ? null : block.message(content, index);
    }

    private @Nullable Block holding(long sequence) {
        Block used = recent;
        if (used != null && used.holds(sequence)) {
            return used;
        }
        Map.Entry<Long, Block> entry = blocks.floorEntry(sequence);
        if (entry == null || !entry.getValue().holds(sequence)) {
            return null;
        }
        recent = entry.getValue();
        cache.used(recent.held);
        return recent;
    }

    /** Gives the blocks back: the leader reads no more. */
    void release() {
        blocks.values().forEach(block -> cache.release(block.held));
        blocks.clear();
        recent = null;
    }

    /** Messages with consecutive sequences. */
    private static final class Block {
        private final long first;
        private final long last;
        private final long timeNanos;
        private final BitSet deleted;
        private final BlockCache.Held held;

        private Block(long first, long timeNanos, BitSet deleted, BlockCache.Held held, long last) {
            this.first = first;
            this.last = last;
            this.timeNanos = timeNanos;
            this.deleted = deleted;
            this.held = held;
        }

        private boolean holds(long sequence) {
            return sequence >= first && sequence <= last;
        }

        private StoredMessage message(MessageBlock content, int index) {
            MessageBlock.Walk walk = content.walkTo(index);
            return new StoredMessage(
                    first + index, walk.timeNanos(timeNanos), walk.subject(), walk.headers(), walk.payload());
        }
    }
}
