package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Acks and other settlements of one consumer that aren't in the log yet.
 *
 * <p>An ack whose client doesn't wait for an answer is held for up to 20 ms: the next deliveries usually take it along, which
 * saves an entry of the log. Everything else is due at once.
 */
final class BufferedAcks {
    private static final long HOLD_NANOS = 20_000_000L;
    /** So many are worth an entry of their own. */
    private static final int MAX_HELD = 500;

    private static final int MAX_PER_ENTRY = 1024;

    final AwaitedAcks awaited = new AwaitedAcks();

    private final ArrayDeque<Settling> held = new ArrayDeque<>();
    /** {@link Long#MIN_VALUE}: at once. */
    private long dueAtNanos = Long.MAX_VALUE;

    /** An ack; {@code reply} is empty where the client doesn't wait for an answer. */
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

    /** Returns false where there is nothing to record. */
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

    /** {@link Long#MAX_VALUE} where none waits for its time. */
    long nextDeadlineNanos() {
        return dueAtNanos == Long.MIN_VALUE ? Long.MAX_VALUE : dueAtNanos;
    }

    /** Takes an entry's worth, in the order in which they came, with at most so many that give a message up. */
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

    /** Puts back, in front, what didn't reach the log; where it may have, only what a repetition doesn't harm. */
    void giveBack(List<Settling> failed, boolean certainlyNot) {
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

    /** The acks and terminations among them: repeated, they change nothing. */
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
