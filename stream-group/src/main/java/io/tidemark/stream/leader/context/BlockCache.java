package io.tidemark.stream.leader.context;

import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.table.ReadBlocks;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of messages that this node holds in memory, for its leaders and for those who read single messages, of all
 * streams together. Bounded by the bytes of their arrays: the block that was used longest ago goes first. Any thread.
 */
public final class BlockCache implements ReadBlocks {
    /** Beside the array of a block. */
    private static final int ENTRY_BYTES = 512;

    private static final int HEAP_SHARE = 8;

    private final long maxBytes;
    /** Guards itself and {@code bytes}. In the order of their last use. */
    private final LinkedHashMap<Object, Held> blocks = new LinkedHashMap<>(16, 0.75f, true);

    /** The size of the messages that consumers hold until the log has recorded their deliveries. */
    private final AtomicLong leased = new AtomicLong();

    private long bytes;

    public BlockCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** With an eighth of the memory that this process may use. */
    public static BlockCache ofHeap() {
        return new BlockCache(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /** What the held blocks take. */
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

    /** Consumers hold so many bytes more, or fewer. */
    public void lease(long change) {
        leased.addAndGet(change);
    }

    /** Whether consumers hold half as much as the cache may. */
    public boolean isLeasedOut() {
        return leased.get() > maxBytes / 2;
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

    /** A place in the cache. */
    static final class Held {
        private final long bytes;
        private volatile @Nullable MessageBlock block;

        private Held(MessageBlock block) {
            this.block = block;
            // The whole array stays, however little of it is the block's, and the positions of its messages.
            bytes = block.bytes().array().length + 4L * block.count() + ENTRY_BYTES;
        }

        /** Null once others needed the room. */
        @Nullable
        MessageBlock block() {
            return block;
        }
    }
}
