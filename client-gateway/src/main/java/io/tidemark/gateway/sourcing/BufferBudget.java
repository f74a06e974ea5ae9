package io.tidemark.gateway.sourcing;

import java.util.concurrent.atomic.AtomicLong;

/** The memory that all {@link DeliveryBuffer}s of a node share. Thread-safe. */
final class BufferBudget {
    private final long maxBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    BufferBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A negative value releases memory. */
    void add(long bytes) {
        heldBytes.addAndGet(bytes);
    }

    boolean isFull() {
        return heldBytes.get() >= maxBytes;
    }

    boolean isHalfFull() {
        return heldBytes.get() >= maxBytes / 2;
    }
}
