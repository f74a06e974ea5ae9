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
 * Bounds how many entries of all groups are under way at once. Each of them wakes dozens of threads; where a hundred groups
 * have some at the same time, small machines are busy until heartbeats come too late, and the elections that follow keep
 * them so. A group that waits for its turn loses nothing: what comes meanwhile shares its entry. An entry that takes long,
 * because its group has no majority, stops counting, so that it holds up no other group. Any thread.
 */
public final class InflightLimiter {
    private final int max;
    private final long timeoutNanos;
    private final LongSupplier nanoTime;

    /** The oldest first. Guarded by {@code this}, as is the rest. */
    private final Deque<Turn> inFlight = new ArrayDeque<>();

    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** @param timeoutNanos for which an entry counts */
    public InflightLimiter(int max, long timeoutNanos, LongSupplier nanoTime) {
        this.max = max;
        this.timeoutNanos = timeoutNanos;
        this.nanoTime = nanoTime;
    }

    /** One entry's; told apart from others by identity. */
    static final class Turn {
        private final long sinceNanos;

        private Turn(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * One entry's turn; null where too many are under way.
     *
     * @param again run once there may be room, by who calls {@link #end} or {@link #tick}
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

    /** Lets those go on that there is room for; now and then, for those that wait for entries that take long. */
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
