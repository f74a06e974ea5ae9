package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Acks and other settlements of one consumer that aren't in the log yet.
 *
 * <p>An ack whose client doesn't wait for a confirmation is buffered for up to 20 ms. It usually shares a log entry
 * with the next deliveries, which saves an entry. Everything else is due at once.
 */
final class BufferedAcks {
    private static final long HOLD_NANOS = 20_000_000L;
    /** This many justify their own log entry. */
    private static final int MAX_HELD = 500;

    private static final int MAX_PER_ENTRY = 1024;

    final AwaitedAcks awaited = new AwaitedAcks();

    private final ArrayDeque<Settling> held = new ArrayDeque<>();
    /** {@link Long#MIN_VALUE}: at once. */
    private long dueAtNanos = Long.MAX_VALUE;

    /** Adds an ack; {@code reply} is empty if the client doesn't wait for a confirmation. */
    void add(Settlement settlement, String reply, long nowNanos) {
        held.addLast(new Settling(settlement, reply));
        awaited.taken(reply);
        dueAtNanos = reply.isEmpty() ? Math.min(dueAtNanos, nowNanos + HOLD_NANOS) : Long.MIN_VALUE;
    }

    void addUrgent(Settlement settlement, String reply) {
        held.addLast(new Settling(settlement, reply));
        awaited.taken(reply);
        dueAtNanos = Long.MIN_VALUE;
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Makes the buffered acks due at once. Returns false if there are none. */
    boolean hurry() {
        if (held.isEmpty()) {
            return false;
        }
        dueAtNanos = Long.MIN_VALUE;
        return true;
    }

    boolean isDue(long nowNanos) {
        return !held.isEmpty() && (dueAtNanos <= nowNanos || held.size() >= MAX_HELD);
    }

    /** {@link Long#MAX_VALUE} if no ack is waiting for the timer. */
    long nextDeadlineNanos() {
        return dueAtNanos == Long.MIN_VALUE ? Long.MAX_VALUE : dueAtNanos;
    }

    /**
     * Takes the settlements for one log entry, in arrival order. At most {@code maxGivenUp} of them give up on a
     * message.
     */
    List<Settling> take(int maxGivenUp) {
        List<Settling> taken = new ArrayList<>(Math.min(held.size(), MAX_PER_ENTRY));
        int givenUp = 0;
        while (!held.isEmpty() && taken.size() < MAX_PER_ENTRY && givenUp < maxGivenUp) {
            Settling next = held.removeFirst();
            givenUp += givesUp(next.settlement()) ? 1 : 0;
            taken.add(next);
        }
        dueAtNanos = held.isEmpty() ? Long.MAX_VALUE : Long.MIN_VALUE;
        return taken;
    }

    /**
     * Requeues, at the front, settlements that didn't reach the log. If they may have reached it, only the idempotent
     * ones are requeued.
     */
    void returnLease(List<Settling> failed, boolean certainlyNot) {
        for (int i = failed.size() - 1; i >= 0; i--) {
            Settling settling = failed.get(i);
            if (certainlyNot || isRepeatable(settling.settlement())) {
                held.addFirst(settling);
                dueAtNanos = Long.MIN_VALUE;
            } else {
                awaited.ended(settling.reply());
            }
        }
    }

    /** The sequences of the buffered acks and terminations, which are idempotent. */
    List<Long> repeatable() {
        return held.stream()
                .map(Settling::settlement)
                .filter(BufferedAcks::isRepeatable)
                .map(Settlement::streamSequence)
                .toList();
    }

    private static boolean isRepeatable(Settlement settlement) {
        return settlement.kind() == Settlement.Kind.ACK || settlement.kind() == Settlement.Kind.TERMINATE;
    }

    static boolean givesUp(Settlement settlement) {
        return settlement.kind() == Settlement.Kind.SET_ASIDE || settlement.kind() == Settlement.Kind.TERMINATE;
    }
}
