package io.tidemark.stream.state.content;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.RemovedDelivery;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerDefinition;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.consumer.ConsumerTables;
import io.tidemark.stream.state.consumer.ExhaustedMessages;
import io.tidemark.stream.state.consumer.SequenceHolders;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one stream's consumers: delivery positions and pending messages. Called by {@code
 * StreamStateMachine} during apply. The in-memory fields are a cache of the consumers table.
 */
public final class Consumers {
    /**
     * Above this many subjects, a last-per-subject consumer starts at the stream's first sequence, and apply does not
     * search for the oldest of the subjects' last messages.
     */
    private static final int MAX_WALKED = 10_000;

    private final int stream;
    private final Supplier<ApplyVersion> applyVersion;
    private final TreeMap<String, ConsumerState> byId = new TreeMap<>();
    /** The consumers with pending messages, indexed by sequence. */
    private SequenceHolders<ConsumerState> awaiting = new SequenceHolders<>();
    /** The consumers, indexed by filter subject. */
    private final FilterTree<ConsumerState> interest = new FilterTree<>();
    /** The consumer that last needed a message. Checked first, because that consumer usually needs the next one too. */
    private @Nullable ConsumerState lastNeeder;

    final ExhaustedMessages exhausted;
    private long revision;
    /** The number of {@link SourcingConsumer}s. An update cannot change whether a consumer is one. */
    private int sourcing;

    /** @param applyVersion supplies the apply version of the current entry */
    Consumers(int stream, Supplier<ApplyVersion> applyVersion) {
        this.applyVersion = applyVersion;
        this.stream = stream;
        exhausted = new ExhaustedMessages(stream);
    }

    /** Rebuilds the caches. */
    public void open(Reads reads) {
        byId.clear();
        sourcing = 0;
        awaiting = new SequenceHolders<>();
        interest.clear();
        lastNeeder = null;
        ConsumerReader reader = new ConsumerReader(reads, stream);
        revision = reader.revision();
        for (ConsumerSnapshot snapshot : reader.all()) {
            ConsumerState state = ConsumerState.of(stream, applyVersion, snapshot);
            byId.put(snapshot.id(), state);
            sourcing += SourcingConsumer.isSourcing(state.config()) ? 1 : 0;
            interest.add(state.filter(), state);
            state.showIn(awaiting);
        }
        exhausted.open(reads, byId.keySet());
    }

    /** Creates or updates a consumer. Creation fixes the start sequence from the messages visible to {@code reader}. */
    public StreamReply put(
            Position position,
            StreamCommand.PutConsumer command,
            WriteBatch batch,
            StreamReader reader,
            List<StreamEffect> effects) {
        if (command.metaRevision() < revision) {
            return olderImage();
        }
        raiseRevision(command.metaRevision(), batch);
        ConsumerState state = byId.get(command.consumerId());
        if (state == null) {
            state = create(
                    command,
                    applyVersion.get().isAtLeast(ApplyVersion.FORMAT_6) ? reader.hidingPendingDeletes() : reader);
            byId.put(command.consumerId(), state);
            sourcing += SourcingConsumer.isSourcing(state.config()) ? 1 : 0;
            state.showIn(awaiting);
        } else {
            interest.remove(state.filter(), state);
            state.redefine(command.config(), command.metaRevision());
        }
        interest.add(state.filter(), state);
        state.saveDefinition(batch);
        state.save(position.index(), batch);
        effects.add(new StreamEffect.ConsumerPut(stream, command.consumerId()));
        return new StreamReply.Done();
    }

    private ConsumerState create(StreamCommand.PutConsumer command, StreamReader reader) {
        ConsumerConfig config = command.config();
        StreamState held = reader.state();
        long firstStream = firstSequence(config, reader, held);

        ConsumerDefinition definition = new ConsumerDefinition(
                command.metaRevision(),
                command.createdAtNanos(),
                startsWithSnapshot(config, reader) ? held.lastSequence() : 0,
                ConfigCodec.encode(config));
        return ConsumerState.create(stream, applyVersion, command.consumerId(), definition, config, firstStream);
    }

    private long firstSequence(ConsumerConfig config, StreamReader reader, StreamState held) {
        SubjectFilter filter = SubjectFilter.of(config.filterSubjects());
        long next = held.lastSequence() + 1;
        long first = held.firstSequence() == 0 ? next : held.firstSequence();
        return switch (config.start().policy()) {
            case ALL -> first;
            case NEW -> next;
            case LAST -> Math.max(isFormat8() ? first : 1, reader.lastSequence(filter, held.lastSequence()));
            case BY_START_SEQUENCE -> Math.max(first, config.start().sequence());
            case BY_START_TIME -> {
                long since = reader.firstSequenceSince(config.start().timeNanos());
                long match = since != 0 && isFormat8() && !filter.isAll() ? firstMatch(filter, reader) : 0;
                yield since == 0 ? next : match > since && match < held.lastSequence() ? match : since;
            }
            case LAST_PER_SUBJECT -> {
                if (keepsOnePerSubject(reader.config())
                        || applyVersion.get().isAtLeast(ApplyVersion.FORMAT_6)
                                && reader.walksMoreThan(filter, MAX_WALKED)) {
                    yield first;
                }
                List<Long> lasts = reader.lastOfEach(filter, held.lastSequence(), Integer.MAX_VALUE - 1);
                yield lasts.isEmpty() ? next : lasts.get(0);
            }
        };
    }

    /** The first matching sequence, or the stream's next one if none matches; 0 if the search would take too long. */
    private static long firstMatch(SubjectFilter filter, StreamReader reader) {
        if (reader.walksMoreThan(filter, MAX_WALKED)) {
            return 0;
        }
        List<Long> oldest = reader.oldest(filter, 1);
        return oldest.isEmpty() ? reader.lastSequence() + 1 : oldest.get(0);
    }

    private boolean isFormat8() {
        return applyVersion.get().isAtLeast(ApplyVersion.FORMAT_8);
    }

    private static boolean startsWithSnapshot(ConsumerConfig config, StreamReader reader) {
        return config.start().policy() == DeliverPolicy.LAST_PER_SUBJECT && !keepsOnePerSubject(reader.config());
    }

    private static boolean keepsOnePerSubject(@Nullable StreamConfig config) {
        return config != null && config.limits().maxMessagesPerSubject() == 1;
    }

    public StreamReply remove(StreamCommand.RemoveConsumer command, WriteBatch batch, List<StreamEffect> effects) {
        if (command.metaRevision() < revision) {
            return olderImage();
        }
        raiseRevision(command.metaRevision(), batch);
        ConsumerState state = byId.remove(command.consumerId());
        if (state != null) {
            interest.remove(state.filter(), state);
            state.hide();
            sourcing -= SourcingConsumer.isSourcing(state.config()) ? 1 : 0;
            lastNeeder = null;
            Bytes prefix = state.prefix();
            StreamTables.deleteRows(batch, StreamTables.CONSUMERS, prefix, prefix.prefixEnd());
            exhausted.forget(batch, state.id());
            effects.add(new StreamEffect.ConsumerRemoved(stream, command.consumerId()));
        }
        return new StreamReply.Done();
    }

    public @Nullable ConsumerState find(String id) {
        return byId.get(id);
    }

    public FrameOutcome reset(
            Position position,
            FrameOperation.ResetConsumer reset,
            WriteBatch batch,
            StreamReader reader,
            List<StreamEffect> effects) {
        ConsumerState state = byId.get(reset.consumerId());
        if (state == null) {
            return new FrameOutcome.Declined(JetStreamApiError.CONSUMER_NOT_FOUND.rejected());
        }
        String refusal = reset.sequence() == 0 ? "" : refusal(state.config().start(), reset.sequence(), reader);
        if (!refusal.isEmpty()) {
            return new FrameOutcome.Declined(JetStreamApiError.CONSUMER_INVALID_RESET.with(refusal));
        }
        long first = reset.sequence() == 0 ? state.resetSequence() : reset.sequence();
        state.reset(first, 0);
        if (isFormat8() && startsWithSnapshot(state.config(), reader)) {
            state.renewSnapshot(reader.lastSequence(), batch);
        }
        exhausted.forget(batch, state.id());
        state.save(position.index(), batch);
        effects.add(new StreamEffect.ConsumerReset(stream, state.id()));
        return new FrameOutcome.ConsumerReset(first);
    }

    /** The reason why the deliver policy forbids a reset to this sequence; empty if the reset is allowed. */
    private String refusal(ConsumerConfig.Start start, long sequence, StreamReader reader) {
        return switch (start.policy()) {
            case ALL -> "";
            case BY_START_SEQUENCE -> sequence < start.sequence() ? "below start seq" : "";
            case BY_START_TIME -> {
                long since = reader.firstSequenceSince(start.timeNanos());
                boolean isAllowed = since != 0 ? sequence >= since : isFormat8() && sequence > reader.lastSequence();
                yield isAllowed ? "" : "below start time";
            }
            case LAST, NEW, LAST_PER_SUBJECT -> "not allowed";
        };
    }

    public StreamReply markInactive(StreamCommand.MarkInactive command, WriteBatch batch, List<StreamEffect> effects) {
        ConsumerState state = byId.get(command.consumerId());
        if (state != null) {
            state.markInactive(batch);
            effects.add(new StreamEffect.ConsumerInactive(stream, command.consumerId()));
        }
        return new StreamReply.Done();
    }

    public StreamReply reset(
            Position position, StreamCommand.ResetConsumer command, WriteBatch batch, List<StreamEffect> effects) {
        ConsumerState state = byId.get(command.consumerId());
        if (state == null) {
            return new StreamReply.Refused(JetStreamApiError.CONSUMER_NOT_FOUND.rejected());
        }
        long next = command.nextSequence() == 0 ? state.floorStream() + 1 : command.nextSequence();
        state.reset(next, command.consumerSequence());
        state.save(position.index(), batch);
        effects.add(new StreamEffect.ConsumerReset(stream, state.id()));
        return new StreamReply.Done();
    }

    /** Whether any consumer's filter matches the subject. Interest retention checks this before storing a message. */
    public boolean isWanted(String subject) {
        return !interest.all().isEmpty()
                || interest.hasFiltered() && !interest.filtered(subject).isEmpty();
    }

    /** The lowest sequence that any consumer may need. */
    public long neededFrom() {
        return byId.values().stream().mapToLong(this::firstNeeded).min().orElse(Long.MAX_VALUE);
    }

    /**
     * The lowest sequence that may be retained for this consumer; {@link Long#MAX_VALUE} if the consumer is unknown.
     */
    public long neededFrom(String id) {
        ConsumerState state = byId.get(id);
        if (state == null) {
            return Long.MAX_VALUE;
        }
        // Messages that exhausted max_deliver under older log entries have no row and may be at any sequence.
        return applyVersion.get().isAtLeast(ApplyVersion.FORMAT_6) && state.mayHaveExhausted() ? 1 : firstNeeded(state);
    }

    private long firstNeeded(ConsumerState state) {
        return Math.min(state.neededFrom(), exhausted.first(state.id()));
    }

    /** Whether any consumer whose filter matches the subject has not settled the sequence. */
    public boolean isNeeded(Reads reads, long sequence, String subject) {
        ConsumerState last = lastNeeder;
        return last != null && last.filter().matches(subject) && needs(reads, last, sequence)
                || isNeeded(reads, sequence, interest.all())
                || interest.hasFiltered() && isNeeded(reads, sequence, interest.filtered(subject));
    }

    private boolean isNeeded(Reads reads, long sequence, Set<ConsumerState> by) {
        for (ConsumerState state : by) {
            if (needs(reads, state, sequence)) {
                lastNeeder = state;
                return true;
            }
        }
        return false;
    }

    private boolean needs(Reads reads, ConsumerState state, long sequence) {
        return state.needs(sequence) || exhausted.holds(reads, state.id(), sequence);
    }

    /**
     * Drops the pending deliveries of messages that this entry removed, and advances the ack floors.
     *
     * @param firstSequence the stream's reported first sequence after the removal
     */
    public void removed(
            Position position,
            StreamEffect.MessagesRemoved removed,
            WriteBatch batch,
            long firstSequence,
            List<StreamEffect> effects) {
        exhausted.trim(batch, firstSequence);
        boolean isPrefix = removed.cause() == Cause.PURGE && isPrefix(removed, firstSequence);
        for (ConsumerState state : isPrefix ? byId.values() : awaiting(removed.ranges())) {
            List<RemovedDelivery> dropped = dropPending(state, removed.ranges());
            if (!dropped.isEmpty() && !isPrefix && removed.cause() != Cause.ACKED) {
                state.settledByRemoval(position);
                if (removed.cause() != Cause.PURGE && removed.cause() != Cause.ROLLUP) {
                    effects.add(new StreamEffect.PendingRemoved(stream, state.id(), dropped));
                }
            }
            if (isPrefix) {
                state.purgedBelow(firstSequence);
            }
            state.save(position.index(), batch);
        }
    }

    /** Advances the consumers whose subjects were all purged to the first message that is left on the purged subjects. */
    public void purged(Position position, SubjectFilter purged, WriteBatch batch) {
        long firstLeft = byId.isEmpty() ? 0 : firstMatch(purged, new StreamReader(batch, stream));
        for (ConsumerState state : byId.values()) {
            boolean isCovered = purged.isAll()
                    || !state.filter().isAll()
                            && state.filter().subjects().stream().allMatch(purged::covers);
            if (isCovered && state.purgedBelow(firstLeft)) {
                state.save(position.index(), batch);
            }
        }
    }

    /** The consumers that may have pending messages in the ranges, sorted by ID. */
    private Collection<ConsumerState> awaiting(List<SequenceRange> ranges) {
        TreeMap<String, ConsumerState> found = new TreeMap<>();
        for (SequenceRange range : ranges) {
            awaiting.near(range.first(), range.last()).forEach(state -> found.put(state.id(), state));
        }
        return found.values();
    }

    private static List<RemovedDelivery> dropPending(ConsumerState state, List<SequenceRange> ranges) {
        if (!state.hasPending()) {
            return List.of();
        }
        List<RemovedDelivery> dropped = new ArrayList<>();
        for (SequenceRange range : ranges) {
            dropped.addAll(state.removeRange(range.first(), range.last()));
        }
        return dropped;
    }

    /** Whether all removed messages precede the remaining ones, as in a full purge or one with a sequence or keep. */
    private static boolean isPrefix(StreamEffect.MessagesRemoved removed, long firstSequence) {
        for (SequenceRange range : removed.ranges()) {
            if (range.last() >= firstSequence) {
                return false;
            }
        }
        return true;
    }

    public boolean hasSourcing() {
        return sourcing > 0;
    }

    public int count() {
        return byId.size();
    }

    private void raiseRevision(long metaRevision, WriteBatch batch) {
        if (metaRevision > revision) {
            revision = metaRevision;
            batch.put(
                    StreamTables.CONSUMERS,
                    ConsumerTables.revisionKey(stream),
                    new BytesWriter(16).i64(metaRevision).toBytes());
        }
    }

    private static StreamReply olderImage() {
        return new StreamReply.Refused(JetStreamApiError.SYSTEM_UNAVAILABLE.rejected());
    }
}
