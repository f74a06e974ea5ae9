package io.tidemark.cluster.seeded;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Injects faults into the Raft connections that one node dials to another. There is usually one such connection, but
 * one that the node has abandoned may still deliver frames that were held. Any thread.
 */
final class Link {
    /** The direction that a hold blocks. */
    enum Direction {
        REQUESTS,
        ANSWERS,
        BOTH
    }

    private static final class Armed {
        final Trap trap;
        final Deadline until;
        int seen;

        Armed(Trap trap, Deadline until) {
            this.trap = trap;
            this.until = until;
        }

        boolean catches(Frame frame) {
            if (!until.isAhead() || !frame.is(trap.type())) {
                return false;
            }
            int before = seen++;
            return trap.repeats() ? before >= trap.skip() : before == trap.skip();
        }
    }

    private final List<RelayedConnection> connections = new ArrayList<>();
    private final List<Armed> traps = new ArrayList<>();
    private Deadline requestsHeld = Deadline.PASSED;
    private Deadline answersHeld = Deadline.PASSED;
    private int heals;

    synchronized void hold(Direction direction, Deadline until) {
        requestsHeld = direction == Direction.ANSWERS ? requestsHeld : until;
        answersHeld = direction == Direction.REQUESTS ? answersHeld : until;
        notifyAll();
    }

    void release() {
        hold(Direction.BOTH, Deadline.PASSED);
    }

    /** Closes the current connections; their held frames are lost. */
    synchronized void end() {
        connections.forEach(RelayedConnection::close);
        notifyAll();
    }

    synchronized void arm(Trap trap, Deadline until) {
        traps.add(new Armed(trap, until));
    }

    /** Clears all faults. */
    synchronized void heal() {
        traps.clear();
        heals++;
        release();
    }

    synchronized void add(RelayedConnection connection) {
        connections.removeIf(RelayedConnection::isClosed);
        connections.add(connection);
    }

    /** The trap that this request triggers, if any. */
    synchronized Optional<Trap> trap(Frame request) {
        return traps.stream()
                .filter(armed -> armed.catches(request))
                .map(armed -> armed.trap)
                .findFirst();
    }

    /** Blocks while that direction is held. */
    synchronized void awaitOpen(RelayedConnection connection, Direction direction) throws InterruptedException {
        await(connection, () -> direction == Direction.REQUESTS ? requestsHeld : answersHeld);
    }

    /** Blocks for that long, or until the link is healed. */
    synchronized void delay(RelayedConnection connection, int millis) throws InterruptedException {
        int healsBefore = heals;
        Deadline until = Deadline.in(millis);
        await(connection, () -> heals == healsBefore ? until : Deadline.PASSED);
    }

    private synchronized void await(RelayedConnection connection, Supplier<Deadline> until)
            throws InterruptedException {
        while (until.get().isAhead() && !connection.isClosed()) {
            TimeUnit.NANOSECONDS.timedWait(this, until.get().remainingNanos());
        }
    }
}
