package io.tidemark.stream.state.content;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamEffect.RemovedDelivery;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerExtension;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerDefinition;
import io.tidemark.stream.state.consumer.ConsumerPosition;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.consumer.ConsumerTables;
import io.tidemark.stream.state.consumer.PendingDeliveries;
import io.tidemark.stream.state.consumer.PendingDelivery;
import io.tidemark.stream.state.consumer.SequenceHolders;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's replicated state: the delivery position, the pending messages and the ack floor. The fields cache the
 * consumer's rows; {@link #save} writes the changes.
 *
 * <p>Pending messages have the same order by stream sequence as by the consumer sequence of their first delivery, so
 * the ack floor is just before the first pending message. It stays lower after a message has reached {@code
 * max_deliver}, until the next ack of the oldest pending message.
 */
public final class ConsumerState {
    private final String id;
    private final Bytes prefix;
    /** The apply version of the current entry. */
    private final Supplier<ApplyVersion> applyVersion;

    private final PendingDeliveries pending = new PendingDeliveries();
    private ConsumerDefinition definition;
    private ConsumerConfig config;
    private SubjectFilter filter;
    private ConsumerExtension extension;
    private long deliveredConsumer;
    private long deliveredStream;
    private long deliveredAtNanos;
    private long floorConsumer;
    private long floorStream;
    private long ackedAtNanos;
    private boolean inactive;
    private long changedAtIndex;
    private long resets;
    private boolean changed;

    private ConsumerState(
            int stream,
            Supplier<ApplyVersion> applyVersion,
            String id,
            ConsumerDefinition definition,
            ConsumerConfig config) {
        this.id = id;
        this.applyVersion = applyVersion;
        this.prefix = ConsumerTables.consumerPrefix(stream, id);
        this.definition = definition;
        this.config = config;
        this.filter = SubjectFilter.of(config.filterSubjects());
        this.extension = config.extension();
    }

    /** Creates a consumer that starts at {@code firstStream}. */
    static ConsumerState create(
            int stream,
            Supplier<ApplyVersion> applyVersion,
            String id,
            ConsumerDefinition definition,
            ConsumerConfig config,
            long firstStream) {
        ConsumerState state = new ConsumerState(stream, applyVersion, id, definition, config);
        state.deliveredStream = firstStream - 1;
        state.floorStream = firstStream - 1;
        state.changed = true;
        return state;
    }

    static ConsumerState of(int stream, Supplier<ApplyVersion> applyVersion, ConsumerSnapshot snapshot) {
        ConsumerDefinition definition = new ConsumerDefinition(
                snapshot.revision(),
                snapshot.createdAtNanos(),
                snapshot.snapshotLast(),
                ConfigCodec.encode(snapshot.config()));
        ConsumerState state = new ConsumerState(stream, applyVersion, snapshot.id(), definition, snapshot.config());
        ConsumerPosition position = snapshot.position();
        state.deliveredConsumer = position.deliveredConsumer();
        state.deliveredStream = position.deliveredStream();
        state.deliveredAtNanos = position.deliveredAtNanos();
        state.floorConsumer = position.floorConsumer();
        state.floorStream = position.floorStream();
        state.ackedAtNanos = position.ackedAtNanos();
        state.inactive = position.inactive();
        state.changedAtIndex = position.changedAtIndex();
        state.resets = position.resets();
        for (PendingDelivery delivery : snapshot.pending()) {
            state.pending.restore(delivery);
        }
        return state;
    }

    String id() {
        return id;
    }

    Bytes prefix() {
        return prefix;
    }

    public ConsumerConfig config() {
        return config;
    }

    SubjectFilter filter() {
        return filter;
    }

    /** Applies a config update, or a create request for an existing consumer. Clears the inactive mark. */
    void redefine(ConsumerConfig newConfig, long revision) {
        config = newConfig;
        filter = SubjectFilter.of(newConfig.filterSubjects());
        extension = newConfig.extension();
        definition = new ConsumerDefinition(
                revision, definition.createdAtNanos(), definition.snapshotLast(), ConfigCodec.encode(newConfig));
        inactive = false;
        changed = true;
    }

    long resets() {
        return resets;
    }

    /** The sequence at which a reset without a sequence restarts. Messages that were given up hold back the floor, but not a reset. */
    long resetSequence() {
        if (isUnacked() || !applyVersion.get().isAtLeast(ApplyVersion.FORMAT_8)) {
            return floorStream + 1;
        }
        PendingDelivery first = pending.first();
        if (first == null) {
            return deliveredStream + 1;
        }
        return config.maxDeliver() > 0 ? first.streamSequence() : floorStream + 1;
    }

    /** Makes a consumer that starts with each subject's last message choose those messages again. */
    void renewSnapshot(long lastSequence, WriteBatch batch) {
        definition = new ConsumerDefinition(
                definition.revision(), definition.createdAtNanos(), lastSequence, ConfigCodec.encode(config));
        saveDefinition(batch);
    }

    /** Restarts delivery at {@code nextStream} and drops all pending messages. */
    void reset(long nextStream, long consumerSequence) {
        List<PendingDelivery> all = pending.between(0, Long.MAX_VALUE);
        if (!all.isEmpty()) {
            drop(all);
        }
        deliveredConsumer = consumerSequence;
        deliveredStream = nextStream - 1;
        deliveredAtNanos = 0;
        floorConsumer = consumerSequence;
        floorStream = deliveredStream;
        ackedAtNanos = 0;
        resets++;
        changed = true;
    }

    /** Marks the consumer as inactive, unless already marked. */
    void markInactive(WriteBatch batch) {
        if (!inactive) {
            inactive = true;
            changed = true;
            save(changedAtIndex, batch);
        }
    }

    /** Registers the consumer's current and future pending messages in {@code holders}. */
    void showIn(SequenceHolders<ConsumerState> holders) {
        pending.deliveries().showIn(holders, this);
    }

    /** Undoes {@link #showIn}. */
    void hide() {
        pending.deliveries().hide();
    }

    boolean isPending(long streamSequence) {
        return pending.find(streamSequence) != null;
    }

    /** Returns null if the message is not pending. */
    @Nullable
    PendingDelivery pending(long streamSequence) {
        return pending.find(streamSequence);
    }

    /** The name of the dead-letter stream; empty if there is none. */
    String deadLetters() {
        return extension.deadLetters();
    }

    boolean mayHaveExhausted() {
        return !isUnacked() && config.maxDeliver() > 0 && deliveredConsumer >= config.maxDeliver();
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    long deliveredStream() {
        return deliveredStream;
    }

    /** The ack floor. For a consumer without per-message acks, the only record of which messages are settled. */
    long floorStream() {
        return floorStream;
    }

    /** Whether the sequence is undelivered or unsettled. */
    boolean needs(long streamSequence) {
        return streamSequence > deliveredStream
                || (config.ackPolicy() == AckPolicy.FLOW_CONTROL
                        ? streamSequence > floorStream
                        : pending.find(streamSequence) != null);
    }

    /** The lowest sequence for which {@link #needs} may be true. */
    long neededFrom() {
        PendingDelivery first = pending.first();
        long next = 1 + (config.ackPolicy() == AckPolicy.FLOW_CONTROL ? floorStream : deliveredStream);
        return first == null ? next : Math.min(next, first.streamSequence());
    }

    /** Records a settlement and adds the newly settled sequences to {@code settled}. */
    void settle(Position position, Settlement settlement, List<Long> settled) {
        switch (settlement.kind()) {
            case ACK, TERMINATE -> acknowledge(position, settlement.streamSequence(), settled);
            case NAK -> nak(position, settlement);
            case GIVE_UP, SET_ASIDE -> giveUp(position, settlement.streamSequence());
            case TAKE_BACK -> takeBack(position, settlement.streamSequence());
            case POSITION -> advanceFloor(position, settlement);
        }
    }

    private void acknowledge(Position position, long streamSequence, List<Long> settled) {
        if (config.ackPolicy() == AckPolicy.ALL) {
            List<PendingDelivery> covered = pending.between(0, streamSequence);
            if (covered.isEmpty()) {
                return;
            }
            for (PendingDelivery delivery : covered) {
                settled.add(delivery.streamSequence());
            }
            drop(covered);
            if (!pending.isEmpty()) {
                floorStream = streamSequence;
            }
        } else {
            PendingDelivery found = pending.find(streamSequence);
            if (found == null) {
                return;
            }
            settled.add(streamSequence);
            drop(found);
        }
        ackedAtNanos = position.timeNanos();
    }

    private void nak(Position position, Settlement settlement) {
        PendingDelivery found = pending.find(settlement.streamSequence());
        if (found != null && found.count() > 0) {
            long dueAtNanos = position.timeNanos() + Math.max(0, settlement.delayNanos());
            put(new PendingDelivery(
                    found.streamSequence(), found.consumerSequence(), position.timeNanos(), found.count(), dueAtNanos));
        }
    }

    /** Nobody acked the message, so the ack floor stays below it. A dead letter counts as acked. */
    private void giveUp(Position position, long streamSequence) {
        PendingDelivery found = pending.find(streamSequence);
        boolean mayBeSpent = config.maxDeliver() > 0 && isCurrent(position);
        if (found == null || !mayBeSpent || found.count() < config.maxDeliver()) {
            return;
        }
        if (applyVersion.get().isAtLeast(ApplyVersion.FORMAT_8) && deadLetters().isEmpty()) {
            pending.remove(streamSequence);
            changed = true;
        } else {
            drop(found);
        }
    }

    private void takeBack(Position position, long streamSequence) {
        PendingDelivery found = pending.find(streamSequence);
        if (found != null && found.count() > 0 && isCurrent(position)) {
            // Due time 1 puts the message first in the redelivery queue, before every nak.
            put(new PendingDelivery(
                    streamSequence, found.consumerSequence(), found.changedAtNanos(), found.count() - 1, 1));
        }
    }

    /** Settles all messages that a flow control reply covers, including deliveries not yet recorded in the log. */
    private void advanceFloor(Position position, Settlement settlement) {
        long streamSequence = settlement.streamSequence();
        boolean moves = streamSequence > floorStream && config.ackPolicy() == AckPolicy.FLOW_CONTROL;
        if (moves && isCurrent(position)) {
            floorStream = streamSequence;
            floorConsumer = Math.max(floorConsumer, settlement.consumerSequence());
            deliveredStream = Math.max(deliveredStream, floorStream);
            deliveredConsumer = Math.max(deliveredConsumer, floorConsumer);
            ackedAtNanos = position.timeNanos();
            changed = true;
        }
    }

    /**
     * The checks that older log entries require in addition to those of {@link #deliver}: the consumer sequence is
     * exactly the next one, the message still exists, and a withdrawal has something to withdraw.
     */
    boolean isInTurn(Delivery delivery, MessageLookup held) {
        if (isUnacked()) {
            return true;
        }
        long sequence = delivery.streamSequence();
        return delivery.count() == 0
                ? !pending.between(sequence + 1, Long.MAX_VALUE).isEmpty()
                : delivery.consumerSequence() == deliveredConsumer + 1
                        && (pending.find(sequence) != null || held.holds(sequence));
    }

    /**
     * Returns true if the delivery is recorded and may be sent. If an earlier entry removed the message, the consumer
     * sequence is used up and nothing becomes pending.
     */
    boolean deliver(Position position, Delivery delivery, MessageLookup held) {
        if (!isCurrent(position)) {
            return false;
        }
        if (isUnacked()) {
            return movePosition(position, delivery);
        }
        if (delivery.count() == 0) {
            return withdraw(delivery);
        }
        if (delivery.count() == Delivery.PASSED_OVER) {
            return passOver(position, delivery.streamSequence(), held);
        }
        if (delivery.consumerSequence() <= deliveredConsumer) {
            return false;
        }
        long sequence = delivery.streamSequence();
        PendingDelivery found = pending.find(sequence);
        if (found != null) {
            if (delivery.count() != found.count() + 1) {
                return false;
            }
            delivered(position, delivery);
            put(new PendingDelivery(sequence, found.consumerSequence(), position.timeNanos(), delivery.count(), 0));
            return true;
        }
        boolean isNext = delivery.count() == 1 && sequence > deliveredStream && held.hasBegun(sequence);
        if (!isNext) {
            return false;
        }
        delivered(position, delivery);
        if (held.holds(sequence)) {
            put(new PendingDelivery(sequence, delivery.consumerSequence(), position.timeNanos(), delivery.count(), 0));
        } else if (pending.isEmpty()) {
            floorConsumer = deliveredConsumer;
            floorStream = deliveredStream;
        }
        return true;
    }

    /** Makes the message pending without delivering it or using a consumer sequence. */
    private boolean passOver(Position position, long sequence, MessageLookup held) {
        if (sequence <= deliveredStream || !held.hasBegun(sequence)) {
            return false;
        }
        deliveredStream = sequence;
        changed = true;
        if (held.holds(sequence)) {
            put(new PendingDelivery(sequence, deliveredConsumer, position.timeNanos(), 0, 0));
        } else if (pending.isEmpty()) {
            floorStream = deliveredStream;
        }
        return true;
    }

    private boolean movePosition(Position position, Delivery delivery) {
        boolean isBehind = delivery.streamSequence() <= deliveredStream;
        // A purge may have advanced the stream sequence before the deliveries were counted.
        boolean isCounted = delivery.count() > 1 && delivery.consumerSequence() > deliveredConsumer;
        if (isBehind && !isCounted) {
            return false;
        }
        delivered(position, delivery);
        if (config.ackPolicy() == AckPolicy.NONE) {
            floorConsumer = deliveredConsumer;
            floorStream = Math.max(floorStream, deliveredStream);
        } else if (floorStream == deliveredStream) {
            floorConsumer = deliveredConsumer;
        }
        return true;
    }

    /** Undoes the deliveries recorded after {@code last}. They were never sent or reported to any client. */
    private boolean withdraw(Delivery last) {
        if (last.streamSequence() > deliveredStream || last.consumerSequence() > deliveredConsumer) {
            return false;
        }
        List<PendingDelivery> unsent = pending.between(last.streamSequence() + 1, Long.MAX_VALUE);
        deliveredConsumer = last.consumerSequence();
        deliveredStream = last.streamSequence();
        changed = true;
        if (!unsent.isEmpty()) {
            drop(unsent);
        }
        floorConsumer = Math.min(floorConsumer, deliveredConsumer);
        floorStream = Math.min(floorStream, deliveredStream);
        return true;
    }

    private void delivered(Position position, Delivery delivery) {
        deliveredConsumer = delivery.consumerSequence();
        deliveredStream = Math.max(deliveredStream, delivery.streamSequence());
        deliveredAtNanos = position.timeNanos();
        changed = true;
    }

    /** Drops the pending messages in a range and returns them in ascending order. */
    List<RemovedDelivery> removeRange(long first, long last) {
        List<PendingDelivery> range = pending.between(first, last);
        if (range.isEmpty()) {
            return List.of();
        }
        List<RemovedDelivery> removed = new ArrayList<>(range.size());
        for (PendingDelivery delivery : range) {
            removed.add(new RemovedDelivery(delivery.streamSequence(), delivery.consumerSequence(), delivery.count()));
        }
        drop(range);
        return removed;
    }

    /** Updates the ack time: a pending delivery counts as settled when its message is removed. */
    void settledByRemoval(Position position) {
        ackedAtNanos = position.timeNanos();
        changed = true;
    }

    /**
     * Moves the position to {@code firstStream} after a purge of all earlier messages, unless some are still pending.
     */
    boolean purgedBelow(long firstStream) {
        if (hasPending() || deliveredStream >= firstStream - 1) {
            return false;
        }
        deliveredStream = firstStream - 1;
        floorStream = deliveredStream;
        floorConsumer = deliveredConsumer;
        changed = true;
        return true;
    }

    /** Writes the changes since the last call. */
    void save(long index, WriteBatch batch) {
        if (!changed) {
            return;
        }
        if (floorStream > deliveredStream || floorConsumer > deliveredConsumer) {
            throw new IllegalStateException("consumer " + id + ": floor " + floorConsumer + "/" + floorStream
                    + " above delivered " + deliveredConsumer + "/" + deliveredStream);
        }
        changed = false;
        changedAtIndex = index;
        pending.save(prefix, batch);
        boolean isCounted = hasPending() && applyVersion.get().isAtLeast(ApplyVersion.FORMAT_6);
        batch.put(
                StreamTables.CONSUMERS,
                ConsumerTables.positionKey(prefix),
                ConsumerTables.encode(
                        new ConsumerPosition(
                                deliveredConsumer,
                                deliveredStream,
                                deliveredAtNanos,
                                floorConsumer,
                                floorStream,
                                ackedAtNanos,
                                inactive,
                                index,
                                resets),
                        isCounted ? pending.unsettled() : null));
    }

    void saveDefinition(WriteBatch batch) {
        batch.put(StreamTables.CONSUMERS, ConsumerTables.definitionKey(prefix), ConsumerTables.encode(definition));
    }

    /** Whether deliveries are not recorded individually (ack policy none or flow control). */
    boolean isUnacked() {
        return config.ackPolicy() == AckPolicy.NONE || config.ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    private static boolean isCurrent(Position position) {
        return position.proposedInTerm() == position.term();
    }

    private void put(PendingDelivery delivery) {
        pending.put(delivery);
        changed = true;
    }

    /** Like {@link #drop(List)}, for one delivery. */
    private void drop(PendingDelivery delivery) {
        boolean wasFirst = isFirst(delivery);
        pending.remove(delivery.streamSequence());
        moveFloor(wasFirst, delivery.consumerSequence());
    }

    /** Removes pending deliveries, given in ascending order, and advances the ack floor if they include the oldest. */
    private void drop(List<PendingDelivery> deliveries) {
        boolean hadFirst = isFirst(deliveries.get(0));
        for (PendingDelivery delivery : deliveries) {
            pending.remove(delivery.streamSequence());
        }
        moveFloor(hadFirst, deliveries.get(deliveries.size() - 1).consumerSequence());
    }

    private boolean isFirst(PendingDelivery delivery) {
        PendingDelivery first = pending.first();
        return first != null && first.streamSequence() == delivery.streamSequence();
    }

    private void moveFloor(boolean firstWent, long highestConsumer) {
        changed = true;
        PendingDelivery first = pending.first();
        if (first == null) {
            floorConsumer = deliveredConsumer;
            floorStream = deliveredStream;
        } else if (firstWent) {
            floorConsumer = Math.max(Math.max(floorConsumer, highestConsumer), first.consumerSequence() - 1);
            floorStream = first.streamSequence() - 1;
        }
    }
}
