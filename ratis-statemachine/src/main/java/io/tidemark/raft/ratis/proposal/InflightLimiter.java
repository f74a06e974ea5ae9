package io.tidemark.raft.ratis.proposal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of entries in flight across all groups. Each entry wakes dozens of threads. If a hundred groups
 * have entries in flight at once, a small machine becomes so busy that heartbeats are late, and the resulting elections
 * keep it overloaded.
 *
 * <p>A group that waits for a permit loses no throughput, because commands that arrive in the meantime are batched into
 * its next entry. An entry that is slow because its group has no quorum stops counting after a timeout, so that it
 * doesn't delay other groups. Thread-safe.
 */
public final class InflightLimiter {
    private final int max;
    private final long timeoutNanos;
    private final LongSupplier nanoTime;

    /** Oldest first. Guarded by {@code this}, as is {@code waiting}. */
    private final Deque<Turn> inFlight = new ArrayDeque<>();

    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** @param timeoutNanos how long an entry counts towards the limit */
    public InflightLimiter(int max, long timeoutNanos, LongSupplier nanoTime) {
        this.max = max;
        this.timeoutNanos = timeoutNanos;
        this.nanoTime = nanoTime;
    }

    /** The permit for one entry; compared by identity. */
    static final class Turn {
        private final long sinceNanos;

        private Turn(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * Acquires a permit for one entry; returns null if too many entries are in flight.
     *
     * @param again run once a permit may be available, by the thread that calls {@link #end} or {@link #tick}
     */
    synchronized @Nullable Turn take(Runnable again) {
        if (room() == 0) {
            waiting.add(again);
            return null;
        }
        Turn turn = new Turn(nanoTime.getAsLong());
        inFlight.addLast(turn);
        return turn;
    }

    void end(Turn turn) {
        synchronized (this) {
            inFlight.remove(turn);
        }
        tick();
    }

    /**
     * Wakes as many waiters as there are free permits. Also called periodically, so that the permits of slow entries
     * expire.
     */
    public void tick() {
        List<Runnable> next = new ArrayList<>();
        synchronized (this) {
            var first = waiting.iterator();
            for (int room = waiting.isEmpty() ? 0 : room(); room > 0 && first.hasNext(); room--) {
                next.add(first.next());
                first.remove();
            }
        }
        next.forEach(Runnable::run);
    }

    private int room() {
        long now = nanoTime.getAsLong();
        while (!inFlight.isEmpty() && now - inFlight.getFirst().sinceNanos > timeoutNanos) {
            inFlight.removeFirst();
        }
        return max - inFlight.size();
    }
}
