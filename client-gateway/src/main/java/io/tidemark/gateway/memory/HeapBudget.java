package io.tidemark.gateway.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One budget for all that clients make the node hold: what waits in their connections' outputs and in links to other nodes,
 * messages that have arrived in part or that streams haven't taken, subscriptions. Outputs may use whatever the others leave; where all together is too much, somebody has to make room.
 */
public final class HeapBudget {
    private static final int PERCENT_OF_HEAP = 60;
    private static final int PERCENT_FOR_FRAMES = 40;
    private static final int PERCENT_FOR_SUBSCRIPTIONS = 40;
    private static final int PERCENT_FOR_LINKS = 25;

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();
    private final Share outputs;
    private final Share inputs;
    private final SharedArrays payloads;
    private final Share frames;
    private final Share subscriptions;
    private final Share links;
    private volatile Runnable makeRoom = () -> {};

    public HeapBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        this.outputs = new Share(maxBytes);
        this.inputs = new Share(maxBytes);
        this.payloads = new SharedArrays(outputs);
        this.frames = new Share(maxBytes / 100 * PERCENT_FOR_FRAMES);
        this.subscriptions = new Share(maxBytes / 100 * PERCENT_FOR_SUBSCRIPTIONS);
        this.links = new Share(maxBytes / 100 * PERCENT_FOR_LINKS);
    }

    /** As this process' heap allows. */
    public static HeapBudget ofThisProcess() {
        return new HeapBudget(Runtime.getRuntime().maxMemory() / 100 * PERCENT_OF_HEAP);
    }

    /** {@code relief} is run, on any thread and often, while more is used than there is: it must not block. */
    public void whenExceeded(Runnable relief) {
        makeRoom = relief;
    }

    public boolean isExceeded() {
        return used.get() > maxBytes;
    }

    /** What waits to be written to clients. */
    public Share outputs() {
        return outputs;
    }

    /** Messages of which only a part has arrived. */
    public Share inputs() {
        return inputs;
    }

    /** The large payloads among the {@link #outputs}. */
    public SharedArrays payloads() {
        return payloads;
    }

    /** Messages on their way into streams. */
    public Share frames() {
        return frames;
    }

    /** Subscriptions, other nodes' included. */
    public Share subscriptions() {
        return subscriptions;
    }

    /** What waits to be sent to other nodes. */
    public Share links() {
        return links;
    }

    /** What one use of the heap may take. */
    public final class Share {
        private final long max;
        private final AtomicLong held = new AtomicLong();

        private Share(long max) {
            this.max = max;
        }

        /** Counts more, or less where it is negative. */
        public void add(long bytes) {
            held.addAndGet(bytes);
            if (used.addAndGet(bytes) > maxBytes && bytes > 0) {
                makeRoom.run();
            }
        }

        public long heldBytes() {
            return held.get();
        }

        /** True where no more should be taken. */
        public boolean isFull() {
            return held.get() >= max;
        }

        /** True until a tenth more than the share is held: that reserve is for holders that have little. */
        public boolean hasReserve() {
            return held.get() - max < max / 10;
        }

        /** True where those that make no progress should hold little. */
        public boolean isHalfFull() {
            return held.get() >= max / 2;
        }

        /** For one holder whose bytes change often. */
        public Meter meter() {
            return new Meter(this);
        }
    }

    /** Tells a share what one holder has, in steps: small changes cost nothing. Guarded by its holder. */
    public static final class Meter {
        private static final long STEP_BYTES = 16 << 10;

        private final Share share;
        private long told;

        private Meter(Share share) {
            this.share = share;
        }

        /** The holder has so many bytes now. */
        public void holds(long bytes) {
            long change = bytes - told;
            if (change >= STEP_BYTES || change <= -STEP_BYTES || bytes == 0 && change != 0) {
                told = bytes;
                share.add(change);
            }
        }
    }
}
