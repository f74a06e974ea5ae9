package io.tidemark.stream.leader.context;

import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.table.ReadBlocks;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's LRU cache of message blocks, shared by all streams and used by leaders and by single-message reads.
 * Bounded by the size of the blocks' arrays. Thread-safe.
 */
public final class BlockCache implements ReadBlocks {
    /** Overhead per entry, in addition to the block's array. */
    private static final int ENTRY_BYTES = 512;

    private static final int HEAP_SHARE = 8;

    private final long maxBytes;
    /** Guards itself and {@code bytes}. In access order. */
    private final LinkedHashMap<Object, Held> blocks = new LinkedHashMap<>(16, 0.75f, true);

    /** The size of the messages that consumers hold until the log has recorded their deliveries. */
    private final AtomicLong reserved = new AtomicLong();

    private long bytes;

    public BlockCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Creates a cache of one eighth of the maximum heap. */
    public static BlockCache ofHeap() {
        return new BlockCache(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /** The total size of the cached blocks. */
    public long bytes() {
        synchronized (blocks) {
            return bytes;
        }
    }

    @Override
    public MessageBlock find(Version version, Supplier<MessageBlock> read) {
        Held known;
        synchronized (blocks) {
            known = blocks.get(version);
        }
        MessageBlock block = known == null ? null : known.block();
        if (block == null) {
            block = read.get();
            hold(version, new Held(block));
        }
        return block;
    }

    Held hold(MessageBlock block) {
        Held held = new Held(block);
        hold(held, held);
        return held;
    }

    private void hold(Object key, Held held) {
        synchronized (blocks) {
            Held before = blocks.put(key, held);
            bytes += held.bytes - (before == null ? 0 : before.bytes);
            Iterator<Held> eldest = blocks.values().iterator();
            while (bytes > maxBytes && blocks.size() > 1) {
                Held dropped = eldest.next();
                eldest.remove();
                bytes -= dropped.bytes;
                dropped.block = null;
            }
        }
    }

    /** Adjusts the number of bytes that consumers hold. */
    public void reserve(long change) {
        reserved.addAndGet(change);
    }

    /** Whether consumers hold more than half of the cache's capacity. */
    public boolean isOverReserved() {
        return reserved.get() > maxBytes / 2;
    }

    void used(Held held) {
        synchronized (blocks) {
            blocks.get(held);
        }
    }

    void release(Held held) {
        synchronized (blocks) {
            if (blocks.remove(held) != null) {
                bytes -= held.bytes;
            }
            held.block = null;
        }
    }

    /** A cache entry. */
    static final class Held {
        private final long bytes;
        private volatile @Nullable MessageBlock block;

        private Held(MessageBlock block) {
            this.block = block;
            // The whole array is retained, however little of it the block uses, plus the offsets of its messages.
            bytes = block.bytes().array().length + 4L * block.count() + ENTRY_BYTES;
        }

        /** Null once the block has been evicted. */
        @Nullable
        MessageBlock block() {
            return block;
        }
    }
}
