package io.tidemark.gateway.route;

/**
 * Measures how long a link has received nothing from the other node. No response can arrive while a large frame is
 * being sent, so the time that a slow connection would need for that frame doesn't count as idle. Any thread.
 */
final class LinkIdleTimer {
    private static final int LARGE_BYTES = 1 << 20;
    /** The transfer time of one byte at 8 Mbit/s. */
    private static final long NANOS_PER_BYTE = 1000;

    /** How much may still be buffered after the send queue has drained: up to 4 MB in Linux and 1 MB in gRPC. */
    private static final int BUFFERED_BYTES = 5 << 20;

    private volatile long heardAtNanos;
    private volatile long busyUntilNanos;
    private volatile boolean hasLeft;

    LinkIdleTimer(long nowNanos) {
        heardAtNanos = nowNanos;
        busyUntilNanos = nowNanos;
    }

    /** Records that data was received. */
    void heard(long nowNanos) {
        heardAtNanos = nowNanos;
        if (hasLeft) {
            hasLeft = false;
            busyUntilNanos = nowNanos;
        }
    }

    /**
     * Records that the send queue has drained. Data in lower buffers counts as in flight until something is received.
     */
    void drained(long nowNanos) {
        long latest = nowNanos + BUFFERED_BYTES * NANOS_PER_BYTE;
        if (busyUntilNanos - latest > 0) {
            busyUntilNanos = latest;
        }
        heardAtNanos = nowNanos;
        hasLeft = true;
    }

    /** Records that a frame is being sent. */
    void sends(int bytes, long nowNanos) {
        if (bytes > LARGE_BYTES) {
            busyUntilNanos = nowNanos + bytes * NANOS_PER_BYTE;
            hasLeft = false;
        }
    }

    long nanos(long nowNanos) {
        return Math.min(nowNanos - heardAtNanos, nowNanos - busyUntilNanos);
    }
}
