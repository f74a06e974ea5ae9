package io.tidemark.stream.state.content;

import io.tidemark.raft.Position;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.consumer.PendingDelivery;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.DeadLetters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates and records consumer progress: clients' acks and the leader's planned deliveries. One instance per command.
 */
public final class ProgressValidator {
    /** The most exhausted messages that one cumulative ack (ack policy all) settles. */
    private static final int MAX_SETTLED_LATE = 1000;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final MessageLookup held;
    private final boolean retainsByAcks;
    private final List<Long> settled = new ArrayList<>();
    private long settledEnd;

    public ProgressValidator(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
        held = new MessageLookup(content, batch);
        retainsByAcks = content.config.retention() != StreamConfig.Retention.LIMITS;
    }

    /**
     * The newly settled stream sequences (acked, dead-lettered, or delivered under ack policy none), which retention
     * must check. Ascending per consumer; may contain duplicates.
     */
    public List<Long> settled() {
        return settled;
    }

    /** The exclusive end of the settled range. Used if {@link #settled} has more messages than one command removes. */
    public long settledEnd() {
        return settled.isEmpty() ? 0 : Math.max(settledEnd, Collections.max(settled) + 1);
    }

    public StreamReply.Progressed record(StreamCommand.RecordProgress command) {
        List<ConsumerOutcome> outcomes = new ArrayList<>(command.consumers().size());
        for (ConsumerProgress progress : command.consumers()) {
            ConsumerState state = content.consumers.find(progress.consumerId());
            if (state == null) {
                outcomes.add(new ConsumerOutcome(
                        false, Collections.nCopies(progress.deliveries().size(), false)));
                continue;
            }
            outcomes.add(record(state, progress, command.validatedIndependently()));
            state.save(position.index(), batch);
        }
        return new StreamReply.Progressed(outcomes);
    }

    private ConsumerOutcome record(ConsumerState state, ConsumerProgress progress, boolean validatedIndependently) {
        List<Long> settledHere = new ArrayList<>();
        long floorBefore = state.floorStream();
        boolean isCurrent = progress.resets() == state.resets();
        for (Settlement settlement : progress.settlements()) {
            if (settlement.kind() == Settlement.Kind.POSITION && !isCurrent) {
                continue; // the position predates the reset
            }
            if (retainsByAcks) {
                settleLate(state, settlement, settledHere);
            }
            PendingDelivery exhausted = exhausted(state, settlement);
            state.settle(position, settlement, settledHere);
            if (exhausted != null && !state.isPending(exhausted.streamSequence())) {
                exhausted(state, exhausted, settlement, settledHere);
            }
        }
        List<Boolean> recorded = new ArrayList<>(progress.deliveries().size());
        for (Delivery delivery : progress.deliveries()) {
            recorded.add(isCurrent
                    && (validatedIndependently || state.isInTurn(delivery, held))
                    && state.deliver(position, delivery, held));
            if (isCurrent && delivery.count() == 0 && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
                // The withdrawn deliveries may have kept a purge from advancing the consumer.
                state.purgedBelow(content.totals.firstSequence);
            }
        }
        if (state.isUnacked() && retainsByAcks) {
            reached(state, floorBefore + 1, settledHere);
        }
        Collections.sort(settledHere);
        settled.addAll(settledHere);
        return new ConsumerOutcome(true, recorded);
    }

    /** For a consumer without per-message acks, settles the messages from {@code from} up to the ack floor. */
    private void reached(ConsumerState state, long from, List<Long> settledHere) {
        long last = state.floorStream();
        if (last < from) {
            return;
        }
        // Work queue messages are removed in one step, because the limit on unacked messages bounds their number.
        boolean isShared = content.config.retention() == StreamConfig.Retention.INTEREST;
        int limit = isShared ? content.maxRemoved + 1 : Integer.MAX_VALUE;
        StreamReader.Runs settle = (first, end) -> {
            for (long sequence = first; sequence <= end && settledHere.size() < limit; sequence++) {
                settledHere.add(sequence);
            }
        };
        StreamReader reader = new StreamReader(batch, content.stream);
        long readTo = from - 1;
        do {
            readTo = reader.positions(state.filter(), readTo + 1, last, limit, settle);
        } while (readTo < last && settledHere.size() < limit && content.appliesAtLeast(ApplyVersion.FORMAT_6));
        settledEnd = Math.max(settledEnd, last + 1);
    }

    /** A late ack still releases a message that is no longer pending because it exhausted {@code max_deliver}. */
    private void settleLate(ConsumerState state, Settlement settlement, List<Long> settledHere) {
        boolean acknowledges =
                settlement.kind() == Settlement.Kind.ACK || settlement.kind() == Settlement.Kind.TERMINATE;
        long sequence = settlement.streamSequence();
        if (!acknowledges || sequence > state.deliveredStream()) {
            return;
        }
        long first = state.config().ackPolicy() == ConsumerConfig.AckPolicy.ALL ? 0 : sequence;
        settledHere.addAll(content.consumers.exhausted.settle(batch, state.id(), first, sequence, MAX_SETTLED_LATE));
        if (state.isPending(sequence)) {
            return;
        }
        StoredMessage message = held.find(sequence);
        if (message != null && state.filter().matches(message.subject())) {
            settledHere.add(sequence);
        }
    }

    private static @Nullable PendingDelivery exhausted(ConsumerState state, Settlement settlement) {
        return isSpent(settlement) || settlement.kind() == Settlement.Kind.TERMINATE
                ? state.pending(settlement.streamSequence())
                : null;
    }

    /** Whether the message reached {@code max_deliver}. */
    private static boolean isSpent(Settlement settlement) {
        return settlement.kind() == Settlement.Kind.GIVE_UP || settlement.kind() == Settlement.Kind.SET_ASIDE;
    }

    private void exhausted(
            ConsumerState state, PendingDelivery exhausted, Settlement settlement, List<Long> settledHere) {
        if (!state.deadLetters().isEmpty()) {
            deadLetter(state, exhausted, settlement, settledHere);
        } else if (settlement.kind() == Settlement.Kind.SET_ASIDE && retainsByAcks) {
            content.consumers.exhausted.add(batch, state.id(), exhausted.streamSequence());
        }
    }

    /**
     * Queues a copy of the message for the consumer's dead-letter stream. In this stream the message counts as acked.
     */
    private void deadLetter(
            ConsumerState state, PendingDelivery exhausted, Settlement settlement, List<Long> settledHere) {
        StoredMessage message = held.find(exhausted.streamSequence());
        if (message == null) {
            return;
        }
        boolean isSpent = isSpent(settlement);
        if (isSpent) {
            settledHere.add(exhausted.streamSequence());
        }
        String words = settlement.reason().isEmpty() ? "" : ": " + settlement.reason();
        DeadLetters.DeadLetterInfo why = new DeadLetters.DeadLetterInfo(
                content.config.name(),
                state.config().name(),
                isSpent ? "max deliveries" : "terminated" + words,
                exhausted.count(),
                position.timeNanos());
        int lost = DeadLetters.add(
                batch, content.stream, state.deadLetters(), DeadLetters.copy(message, why), DeadLetters.MAX_WAITING);
        effects.add(new StreamEffect.DeadLetterWaits(content.stream, state.deadLetters(), lost));
    }
}
