package io.tidemark.gateway.memory;

import io.tidemark.raft.LargeBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One budget for all heap that clients make the node use: output buffers, the queues of links to other nodes, partly
 * received messages, messages in flight to streams, and subscriptions. Outputs may use whatever the other shares leave.
 * If the total exceeds the budget, a callback must free memory.
 */
public final class HeapBudget {
    private static final int PERCENT_OF_HEAP = 60;
    private static final int PERCENT_FOR_FRAMES = 40;
    private static final int PERCENT_FOR_SUBSCRIPTIONS = 40;
    private static final int PERCENT_FOR_LINKS = 25;
    private static final int PERCENT_FOR_LARGE_INPUTS = 11;

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();
    private final Share outputs;
    private final Share inputs;
    private final SharedArrays payloads;
    private final Share frames;
    private final Share subscriptions;
    private final Share links;
    private final LargeBudget largeInputs;
    private volatile Runnable makeRoom = () -> {};

    public HeapBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        this.largeInputs = new LargeBudget(maxBytes / 100 * PERCENT_FOR_LARGE_INPUTS);
        this.outputs = new Share(maxBytes);
        this.inputs = new Share(maxBytes);
        this.payloads = new SharedArrays(outputs);
        this.frames = new Share(maxBytes / 100 * PERCENT_FOR_FRAMES);
        this.subscriptions = new Share(maxBytes / 100 * PERCENT_FOR_SUBSCRIPTIONS);
        this.links = new Share(maxBytes / 100 * PERCENT_FOR_LINKS);
    }

    /** A budget sized from this process's maximum heap. */
    public static HeapBudget ofThisProcess() {
        return new HeapBudget(Runtime.getRuntime().maxMemory() / 100 * PERCENT_OF_HEAP);
    }

    /**
     * Sets the callback that frees memory. {@code relief} runs often and on any thread while the budget is exceeded,
     * and must not block.
     */
    public void whenExceeded(Runnable relief) {
        makeRoom = relief;
    }

    public boolean isExceeded() {
        return used.get() > maxBytes;
    }

    /** Data waiting to be written to clients. */
    public Share outputs() {
        return outputs;
    }

    /** Partly received messages. */
    public Share inputs() {
        return inputs;
    }

    /** Messages above 1 MB, from their control line until their streams have answered. */
    public LargeBudget largeInputs() {
        return largeInputs;
    }

    /** False while so much waits for clients or for other nodes that streams should send no large message. */
    public boolean hasRoomForLargeOutput() {
        return outputs.heldBytes() < outputs.max / 4 && links.heldBytes() < links.max / 5;
    }

    /** The large payloads among the {@link #outputs}. */
    public SharedArrays payloads() {
        return payloads;
    }

    /** Messages in flight to streams. */
    public Share frames() {
        return frames;
    }

    /** Subscriptions, other nodes' included. */
    public Share subscriptions() {
        return subscriptions;
    }

    /** Data waiting to be sent to other nodes. */
    public Share links() {
        return links;
    }

    /** The part of the budget for one use. */
    public final class Share {
        private final long max;
        private final AtomicLong held = new AtomicLong();

        private Share(long max) {
            this.max = max;
        }

        /** Adds to the bytes held; a negative value releases them. */
        public void add(long bytes) {
            held.addAndGet(bytes);
            if (used.addAndGet(bytes) > maxBytes && bytes > 0) {
                makeRoom.run();
            }
        }

        public long maxBytes() {
            return max;
        }

        public long heldBytes() {
            return held.get();
        }

        /** True if the share is used up. */
        public boolean isFull() {
            return held.get() >= max;
        }

        /** True until the share is exceeded by a tenth. That reserve is for holders that use little. */
        public boolean hasReserve() {
            return held.get() - max < max / 10;
        }

        /** True if half of the share is used, from which point holders that make no progress should be limited. */
        public boolean isHalfFull() {
            return held.get() >= max / 2;
        }

        /** Creates a meter for one holder whose usage changes often. */
        public Meter meter() {
            return new Meter(this);
        }
    }

    /** Reports one holder's usage to a share in steps, so that small changes cost nothing. Guarded by its holder. */
    public static final class Meter {
        private static final long STEP_BYTES = 16 << 10;

        private final Share share;
        private long told;

        private Meter(Share share) {
            this.share = share;
        }

        /** Sets the holder's current usage. */
        public void holds(long bytes) {
            long change = bytes - told;
            if (change >= STEP_BYTES || change <= -STEP_BYTES || bytes == 0 && change != 0) {
                told = bytes;
                share.add(change);
            }
        }
    }
}
