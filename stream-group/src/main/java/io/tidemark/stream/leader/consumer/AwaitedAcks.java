package io.tidemark.stream.leader.consumer;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Notifies the nodes that forwarded acks once the waiting clients have their confirmations. Until then those nodes keep
 * the acks, to resend them to the next leader.
 */
final class AwaitedAcks {
    private final Deque<Wait> waits = new ArrayDeque<>(0);
    private long taken;
    private long ended;

    private record Wait(long upTo, Runnable then) {}

    /**
     * Counts an ack that is queued for the log; {@code reply} is empty if the client doesn't wait for a confirmation.
     */
    void taken(String reply) {
        taken += reply.isEmpty() ? 0 : 1;
    }

    /** Counts an ack that was confirmed or never will be. */
    void ended(String reply) {
        ended += reply.isEmpty() ? 0 : 1;
        while (!waits.isEmpty() && waits.getFirst().upTo <= ended) {
            waits.removeFirst().then.run();
        }
    }

    /** Runs {@code then} once all acks counted so far are finished. */
    void whenEnded(Runnable then) {
        if (ended >= taken) {
            then.run();
        } else {
            waits.addLast(new Wait(taken, then));
        }
    }

    /** Completes all waits, because this leader sends no more confirmations. */
    void stop() {
        ended = taken;
        ended("");
    }
}
