package io.tidemark.raft;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the bytes of large messages in one stage of their way through a node. Reservations are granted in order. One
 * that exceeds the whole budget is granted when it is alone. Thread-safe.
 */
public final class LargeBudget {
    /** No batch of messages of up to 1 MB exceeds this size, so those never need a reservation. */
    public static final int LARGE_BYTES = 2 << 20;

    /** A message is copied in each stage, and all stages may be busy at once. */
    private static final int MESSAGES_PER_HEAP = 30;

    private final long maxBytes;

    // Guarded by this.
    private final Set<Reservation> waiting = new LinkedHashSet<>();
    private volatile long grantedBytes;
    private long waitingBytes;

    public LargeBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The size of the largest message that this process's heap can handle. */
    public static long maxMessageBytes() {
        return Runtime.getRuntime().maxMemory() / MESSAGES_PER_HEAP;
    }

    /** A budget for this many messages of {@link #maxMessageBytes}. */
    public static LargeBudget ofMessages(int count) {
        return new LargeBudget(count * maxMessageBytes());
    }

    /** The result must be closed, whether it was granted or not. */
    public synchronized Reservation reserve(long bytes) {
        Reservation reservation = new Reservation(bytes);
        if (hasRoom(bytes)) {
            grantedBytes += bytes;
            reservation.granted.complete(null);
        } else {
            waiting.add(reservation);
            waitingBytes += bytes;
        }
        return reservation;
    }

    /** Whether a reservation of this size would be granted at once. */
    public synchronized boolean hasRoom(long bytes) {
        return waiting.isEmpty() && fits(bytes);
    }

    /** Hot path. */
    public boolean isUnused() {
        return grantedBytes == 0;
    }

    public synchronized long waitingBytes() {
        return waitingBytes;
    }

    private boolean fits(long bytes) {
        return grantedBytes == 0 || grantedBytes + bytes <= maxBytes;
    }

    /** Returns the reservations that fit now. */
    private synchronized List<Reservation> release(Reservation closed) {
        if (waiting.remove(closed)) {
            waitingBytes -= closed.bytes;
        } else if (!closed.isClosed) {
            grantedBytes -= closed.bytes;
        }
        closed.isClosed = true;
        List<Reservation> next = new ArrayList<>();
        for (Reservation reservation : waiting) {
            if (!fits(reservation.bytes)) {
                break;
            }
            waitingBytes -= reservation.bytes;
            grantedBytes += reservation.bytes;
            next.add(reservation);
        }
        next.forEach(waiting::remove);
        return next;
    }

    /** A part of the budget, or a place in its queue. */
    public final class Reservation implements AutoCloseable {
        private final long bytes;
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        private boolean isClosed;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        /** Completes on the thread that makes room; never if the reservation is closed while it waits. */
        public CompletableFuture<Void> granted() {
            return granted;
        }

        public boolean isGranted() {
            return granted.isDone();
        }

        /** Whether the reservation is granted, and for at least this size. */
        public boolean covers(long size) {
            return isGranted() && size <= bytes;
        }

        @Override
        public void close() {
            release(this).forEach(next -> next.granted.complete(null));
        }
    }
}
