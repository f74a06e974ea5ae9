package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.leader.consumer.PendingMessages.Entry;
import io.tidemark.stream.leader.consumer.PendingMessages.Stage;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.delivery.ClientMessages;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles one consumer's acks, naks and terminations: queues them for the log and, once they are recorded, applies them
 * to the in-memory pending messages.
 */
final class Acknowledgements {
    /** Limit per log entry, because each of these messages is copied as a dead letter and may be large. */
    private static final int MAX_GIVEN_UP = 16;

    private final PendingMessages pending;
    private final BufferedAcks settlements;
    private final AckSampling sampling = new AckSampling();
    private LeaderScope scope;
    private ConsumerConfig config;
    private ClientMessages client;
    /** Whether messages that are given up on go to a dead-letter stream. */
    private boolean hasDeadLetters;

    Acknowledgements(
            PendingMessages pending,
            BufferedAcks settlements,
            LeaderScope scope,
            ConsumerConfig config,
            ClientMessages client) {
        this.pending = pending;
        this.settlements = settlements;
        this.scope = scope;
        this.config = config;
        this.client = client;
        hasDeadLetters = !config.extension().deadLetters().isEmpty();
    }

    void reconfigure(LeaderScope newScope, ConsumerConfig newConfig, ClientMessages newClient) {
        scope = newScope;
        config = newConfig;
        client = newClient;
        hasDeadLetters = !newConfig.extension().deadLetters().isEmpty();
    }

    boolean hasDeadLetters() {
        return hasDeadLetters;
    }

    /**
     * Handles a client's ack of any kind; {@code entry} is null if the message isn't pending. Returns true if the
     * message must be redelivered, now or later.
     */
    boolean take(Ack ack, @Nullable Entry entry, long nowNanos) {
        switch (ack.kind()) {
            case ACK -> acknowledge(Settlement.Kind.ACK, ack, entry, ack.reply(), nowNanos);
            case NEXT -> acknowledge(Settlement.Kind.ACK, ack, entry, "", nowNanos);
            case TERMINATE -> {
                scope.advisories()
                        .terminated(
                                scope.about(config),
                                ack.streamSequence(),
                                ack.consumerSequence(),
                                ack.deliveredCount(),
                                ack.reason());
                acknowledge(Settlement.Kind.TERMINATE, ack, entry, ack.reply(), nowNanos);
            }
            case NAK -> {
                return nak(ack, entry, nowNanos);
            }
            case IN_PROGRESS -> {
                if (entry != null && entry.stage == Stage.DELIVERED) {
                    pending.await(entry, nowNanos + PendingMessages.ackWaitNanos(config, entry.count));
                }
                client.confirm(ack.reply());
            }
            case OTHER -> client.confirm(ack.reply());
        }
        return false;
    }

    private void acknowledge(Settlement.Kind kind, Ack ack, @Nullable Entry entry, String reply, long nowNanos) {
        boolean settlesNothing = config.ackPolicy() == AckPolicy.ALL
                ? pending.upTo(ack.streamSequence()).isEmpty()
                : entry == null;
        if (settlesNothing && !scope.retainsByAcks()) {
            client.confirm(reply);
            return;
        }
        if (entry != null && kind == Settlement.Kind.ACK) {
            sample(ack, entry, nowNanos);
        }
        markSettling(ack.streamSequence());
        boolean keepsReason = kind == Settlement.Kind.TERMINATE && hasDeadLetters;
        settlements.add(
                keepsReason
                        ? Settlement.terminate(ack.streamSequence(), ack.reason())
                        : new Settlement(kind, ack.streamSequence(), -1),
                reply,
                nowNanos);
    }

    private void sample(Ack ack, Entry entry, long nowNanos) {
        if (entry.stage != Stage.RECORDING && sampling.takes(config, scope.random())) {
            scope.advisories()
                    .acked(
                            scope.about(config),
                            ack.streamSequence(),
                            ack.consumerSequence(),
                            ack.deliveredCount(),
                            nowNanos - entry.handedOverAtNanos);
        }
    }

    /**
     * Marks the message (with {@code AckPolicy.ALL}, all messages up to it) as having an ack in flight to the log, so
     * that it isn't redelivered.
     */
    void markSettling(long sequence) {
        Entry entry = pending.find(sequence);
        List<Entry> covered = config.ackPolicy() == AckPolicy.ALL
                ? pending.upTo(sequence)
                : entry == null ? List.of() : List.of(entry);
        for (Entry each : covered) {
            each.isSettling = true;
            pending.record(each);
        }
    }

    /** Returns true if the message must be redelivered. */
    private boolean nak(Ack ack, @Nullable Entry entry, long nowNanos) {
        if (entry == null || entry.count == 0) {
            client.confirm(ack.reply());
            return false;
        }
        scope.advisories().nak(scope.about(config), ack.streamSequence(), ack.consumerSequence(), ack.deliveredCount());
        settlements.addUrgent(new Settlement(Settlement.Kind.NAK, ack.streamSequence(), ack.delayNanos()), ack.reply());
        if (entry.stage != Stage.DELIVERED) {
            return false;
        }
        if (ack.delayNanos() > 0) {
            pending.await(entry, nowNanos + ack.delayNanos());
        } else {
            pending.makeDue(entry);
        }
        return true;
    }

    /** Applies a settlement that the log has recorded, which makes it final. */
    void recorded(Settlement settlement) {
        long sequence = settlement.streamSequence();
        Entry entry = pending.find(sequence);
        switch (settlement.kind()) {
            case ACK, TERMINATE -> {
                if (config.ackPolicy() == AckPolicy.ALL) {
                    pending.removeRange(1, sequence);
                } else {
                    pending.remove(sequence);
                }
            }
            case GIVE_UP, SET_ASIDE -> {
                if (entry != null && entry.isSpent(config.maxDeliver())) {
                    pending.remove(sequence);
                    scope.advisories().maxDeliveries(scope.about(config), sequence, entry.count);
                }
            }
            case TAKE_BACK -> {
                if (entry != null && entry.stage == Stage.RECORDING) {
                    entry.count--;
                    pending.makeDueFirst(entry);
                }
            }
            case NAK, POSITION -> {
                // No in-memory change: the nak was handled when it arrived.
            }
        }
    }

    /** Takes the settlements for the next log entry. */
    List<Settling> next() {
        return settlements.take(hasDeadLetters ? MAX_GIVEN_UP : Integer.MAX_VALUE);
    }
}
