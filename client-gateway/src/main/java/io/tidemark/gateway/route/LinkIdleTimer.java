package io.tidemark.gateway.route;

/**
 * How long nothing was heard of the node at the other end of a link. While a large frame is on its way, nothing can be: that
 * isn't silence, as long as a slow connection would take for it. Any thread.
 */
final class LinkIdleTimer {
    private static final int LARGE_BYTES = 1 << 20;
    /** The time that a byte takes on a connection with 8 Mbit/s. */
    private static final long NANOS_PER_BYTE = 1000;

    /** What the system may still hold when all has left here: Linux takes up to 4 MB, gRPC one. */
    private static final int BUFFERED_BYTES = 5 << 20;

    private volatile long heardAtNanos;
    private volatile long busyUntilNanos;
    private volatile boolean hasLeft;

    LinkIdleTimer(long nowNanos) {
        heardAtNanos = nowNanos;
        busyUntilNanos = nowNanos;
    }

    /** Something came. */
    void heard(long nowNanos) {
        heardAtNanos = nowNanos;
        if (hasLeft) {
            hasLeft = false;
            busyUntilNanos = nowNanos;
        }
    }

    /** All that waited has left. What the system holds of it is on its way until something is heard again. */
    void drained(long nowNanos) {
        long latest = nowNanos + BUFFERED_BYTES * NANOS_PER_BYTE;
        if (busyUntilNanos - latest > 0) {
            busyUntilNanos = latest;
        }
        heardAtNanos = nowNanos;
        hasLeft = true;
    }

    /** A frame leaves. */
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
