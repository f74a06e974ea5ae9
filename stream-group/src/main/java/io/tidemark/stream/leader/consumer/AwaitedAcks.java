package io.tidemark.stream.leader.consumer;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tells those who brought acks when the clients that wait for them have their answers. Until then they keep the acks, for the
 * next leader.
 */
final class AwaitedAcks {
    private final Deque<Wait> waits = new ArrayDeque<>(0);
    private long taken;
    private long ended;

    private record Wait(long upTo, Runnable then) {}

    /** Counts an ack on its way to the log; {@code reply} is empty where nobody waits for it. */
    void taken(String reply) {
        taken += reply.isEmpty() ? 0 : 1;
    }

    /** Counts an ack that was answered, or never will be. */
    void ended(String reply) {
        ended += reply.isEmpty() ? 0 : 1;
        while (!waits.isEmpty() && waits.getFirst().upTo <= ended) {
            waits.removeFirst().then.run();
        }
    }

    /** Runs {@code then} once all that were taken until now have ended. */
    void whenEnded(Runnable then) {
        if (ended >= taken) {
            then.run();
        } else {
            waits.addLast(new Wait(taken, then));
        }
    }

    /** Ends all waits: nothing is answered here any more. */
    void stop() {
        ended = taken;
        ended("");
    }
}
