package io.tidemark.stream.leader.context;

import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.read.BlockSlice;
import io.tidemark.stream.state.table.StoredBlock;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds a stream's messages for its consumers, in cached blocks or in the store, from which a block is read once for
 * all its messages. The blocks belong to the node's {@link BlockCache}, which may evict them at any time. A block is
 * released early if all its messages are removed or its only reader has passed it, so that it doesn't evict blocks that
 * are still needed.
 */
public final class StreamBlocks {
    /** The entries of evicted blocks are swept once the map has this many entries. */
    private static final int MIN_SWEPT = 256;

    private final BlockCache cache;
    private final TreeMap<Long, Block> blocks = new TreeMap<>();
    private final RecentRemovals removals = new RecentRemovals();
    private @Nullable Block recent;
    private boolean mayHoldPendingDeletes = true;
    private boolean mayAwaitRepair = true;
    private long last;

    /** No message has a lower sequence. */
    private long first;

    private int sweptAbove = MIN_SWEPT;

    public StreamBlocks(BlockCache cache, long last) {
        this.cache = cache;
        this.last = last;
    }

    /** The last sequence that arrived. */
    public long last() {
        return last;
    }

    /** Returns false if the block was already known. */
    public boolean arrived(MessagesArrived arrived, boolean isRead) {
        long from = arrived.firstSequence();
        if (from <= last) {
            return false;
        }
        last = from + arrived.block().count() - 1;
        if (isRead) {
            hold(new Block(from, arrived.timeNanos(), new BitSet(), cache.hold(arrived.block()), last));
        }
        return true;
    }

    /** Replaces the blocks that this one was merged from, because a removal updates only one block per sequence. */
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

    /** Called when a command has left part of its work to later commands. */
    public void unfinished() {
        mayHoldPendingDeletes = true;
    }

    /** False if {@link #holdsPendingDeletes} is known to be false. */
    public boolean mayHoldPendingDeletes() {
        return mayHoldPendingDeletes;
    }

    /** Whether some messages are still stored although they are deleted as far as clients are concerned. */
    public boolean holdsPendingDeletes(LazyView view) {
        mayHoldPendingDeletes =
                mayHoldPendingDeletes && !view.reader().pendingDeletes().isEmpty();
        return mayHoldPendingDeletes;
    }

    /** Whether messages can't be read in order until a repair has finished. */
    public boolean awaitsRepair(LazyView view) {
        mayAwaitRepair = mayAwaitRepair && view.reader().awaitsRepair();
        return mayAwaitRepair;
    }

    /** The cache that all streams of the node share. */
    public BlockCache cache() {
        return cache;
    }

    public RecentRemovals removals() {
        return removals;
    }

    public void removed(SequenceRange range) {
        removals.add(range.first(), range.last());
        Map.Entry<Long, Block> start = blocks.floorEntry(range.first());
        long from = start == null ? range.first() : start.getKey();
        for (Block block : blocks.subMap(from, true, range.last(), true).values()) {
            long begin = Math.max(block.first, range.first());
            long end = Math.min(block.last, range.last()) + 1;
            if (begin < end) {
                block.deleted.set((int) (begin - block.first), (int) (end - block.first));
                if (block.isEmptyFrom(block.first)) {
                    cache.release(block.held);
                }
            }
        }
    }

    /**
     * Notes that a consumer has taken {@code count} messages, up to {@code sequence}, from the most recently used
     * block.
     */
    public void taken(long sequence, int count) {
        Block block = recent;
        if (block != null && block.holds(sequence)) {
            block.takenUntilPassed -= count;
            if (block.takenUntilPassed == 0 && block.isEmptyFrom(sequence + 1)) {
                cache.release(block.held);
            }
        }
    }

    /**
     * The messages from {@code sequence} on in the most recently used block; null if that block doesn't contain the
     * sequence.
     */
    public @Nullable BlockSlice atHand(long sequence) {
        Block block = recent;
        MessageBlock content = block != null && block.holds(sequence) && sequence >= first ? block.held.block() : null;
        return block == null || content == null
                ? null
                : BlockSlice.from(content, (int) (sequence - block.first), block.first, block.timeNanos, block.deleted);
    }

    /** Null if the message doesn't exist (any more). */
    public @Nullable StoredMessage find(long sequence, LazyView view) {
        Block block = holding(sequence);
        if (sequence < first || block != null && block.deleted.get((int) (sequence - block.first))) {
            return null;
        }
        MessageBlock content = block == null ? null : block.held.block();
        if (block == null || content == null) {
            boolean isNext = recent != null && recent.last + 1 == sequence;
            StoredBlock stored = view.reader().blockOf(sequence, isNext);
            if (stored == null) {
                first = view.reader().firstSequence();
                return null;
            }
            boolean isWantedAgain = block != null;
            content = stored.block();
            block = new Block(
                    stored.firstSequence(),
                    stored.timeNanos(),
                    stored.deleted(),
                    cache.hold(content),
                    stored.firstSequence() + content.count() - 1);
            block.takenUntilPassed = isWantedAgain ? 0 : content.count() - block.deleted.cardinality();
            if (!awaitsRepair(view)) {
                hold(block);
            }
        }
        return block.message(content, (int) (sequence - block.first));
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

    /** Releases all blocks when the leader stops reading. */
    public void release() {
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

        /**
         * How many messages a sole reader has yet to take; below 1 for a block that stays cached after it has been
         * read.
         */
        private long takenUntilPassed;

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

        private boolean isEmptyFrom(long sequence) {
            return deleted.nextClearBit((int) (sequence - first)) > last - first;
        }

        private StoredMessage message(MessageBlock content, int index) {
            MessageBlock.Walk walk = content.walkTo(index);
            return new StoredMessage(
                    first + index, walk.timeNanos(timeNanos), walk.subject(), walk.headers(), walk.payload());
        }
    }
}
