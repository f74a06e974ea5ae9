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

/** Judges what consumers' clients have said and what is to be delivered to them, and records it. One command's. */
public final class ProgressValidator {
    /** An ack of all below settles no more than so many that were given up before. */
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
     * The stream sequences that this newly settled (acked, given up; for ack none: delivered), for retention to look at:
     * ascending per consumer, may repeat.
     */
    public List<Long> settled() {
        return settled;
    }

    /** Where {@link #settled} has more than one command removes: nothing was settled from here on. */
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
            outcomes.add(record(state, progress, command.judgedAlone()));
            state.save(position.index(), batch);
        }
        return new StreamReply.Progressed(outcomes);
    }

    private ConsumerOutcome record(ConsumerState state, ConsumerProgress progress, boolean judgedAlone) {
        List<Long> settledHere = new ArrayList<>();
        long floorBefore = state.floorStream();
        boolean isCurrent = progress.resets() == state.resets();
        for (Settlement settlement : progress.settlements()) {
            if (settlement.kind() == Settlement.Kind.POSITION && !isCurrent) {
                continue; // a position from before the reset
            }
            if (retainsByAcks) {
                settleLate(state, settlement, settledHere);
            }
            PendingDelivery givenUp = givenUp(state, settlement);
            state.settle(position, settlement, settledHere);
            if (givenUp != null && !state.isPending(givenUp.streamSequence())) {
                givenUp(state, givenUp, settlement, settledHere);
            }
        }
        List<Boolean> recorded = new ArrayList<>(progress.deliveries().size());
        for (Delivery delivery : progress.deliveries()) {
            recorded.add(isCurrent
                    && (judgedAlone || state.isInTurn(delivery, held))
                    && state.deliver(position, delivery, held));
        }
        if (state.isUnacked() && retainsByAcks) {
            reached(state, floorBefore + 1, settledHere);
        }
        Collections.sort(settledHere);
        settled.addAll(settledHere);
        return new ConsumerOutcome(true, recorded);
    }

    /** A consumer without acks of its own has got all from a sequence up to its floor. */
    private void reached(ConsumerState state, long from, List<Long> settledHere) {
        long last = state.floorStream();
        if (last < from) {
            return;
        }
        // A work queue's are removed at once: they are no more than may be unacked.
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
        } while (readTo < last && settledHere.size() < limit && content.follows(ApplyVersion.FORMAT_6));
        settledEnd = Math.max(settledEnd, last + 1);
    }

    /** An ack of a message that isn't pending any more, because it was given up, still frees it. */
    private void settleLate(ConsumerState state, Settlement settlement, List<Long> settledHere) {
        boolean acknowledges =
                settlement.kind() == Settlement.Kind.ACK || settlement.kind() == Settlement.Kind.TERMINATE;
        long sequence = settlement.streamSequence();
        if (!acknowledges || sequence > state.deliveredStream()) {
            return;
        }
        long first = state.config().ackPolicy() == ConsumerConfig.AckPolicy.ALL ? 0 : sequence;
        settledHere.addAll(content.consumers.givenUp.settle(batch, state.id(), first, sequence, MAX_SETTLED_LATE));
        if (state.isPending(sequence)) {
            return;
        }
        StoredMessage message = held.find(sequence);
        if (message != null && state.filter().matches(message.subject())) {
            settledHere.add(sequence);
        }
    }

    private static @Nullable PendingDelivery givenUp(ConsumerState state, Settlement settlement) {
        return isSpent(settlement) || settlement.kind() == Settlement.Kind.TERMINATE
                ? state.pending(settlement.streamSequence())
                : null;
    }

    /** It was delivered as often as may be. */
    private static boolean isSpent(Settlement settlement) {
        return settlement.kind() == Settlement.Kind.GIVE_UP || settlement.kind() == Settlement.Kind.SET_ASIDE;
    }

    private void givenUp(ConsumerState state, PendingDelivery givenUp, Settlement settlement, List<Long> settledHere) {
        if (!state.deadLetters().isEmpty()) {
            bury(state, givenUp, settlement, settledHere);
        } else if (settlement.kind() == Settlement.Kind.SET_ASIDE && retainsByAcks) {
            content.consumers.givenUp.add(batch, state.id(), givenUp.streamSequence());
        }
    }

    /** The stream that gets the consumer's dead letters is to get this one; here it counts as acked. */
    private void bury(ConsumerState state, PendingDelivery givenUp, Settlement settlement, List<Long> settledHere) {
        StoredMessage message = held.find(givenUp.streamSequence());
        if (message == null) {
            return;
        }
        boolean isSpent = isSpent(settlement);
        if (isSpent) {
            settledHere.add(givenUp.streamSequence());
        }
        String words = settlement.reason().isEmpty() ? "" : ": " + settlement.reason();
        DeadLetters.Obituary why = new DeadLetters.Obituary(
                content.config.name(),
                state.config().name(),
                isSpent ? "max deliveries" : "terminated" + words,
                givenUp.count(),
                position.timeNanos());
        int lost = DeadLetters.add(
                batch, content.stream, state.deadLetters(), DeadLetters.copy(message, why), DeadLetters.MAX_WAITING);
        effects.add(new StreamEffect.DeadLetterWaits(content.stream, state.deadLetters(), lost));
    }
}
