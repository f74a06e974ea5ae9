package io.tidemark.stream.state;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamCommand.AppendAtSequences;
import io.tidemark.stream.command.StreamCommand.AppendSourced;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.command.StreamCommand.DeadLettersForwarded;
import io.tidemark.stream.command.StreamCommand.Frame;
import io.tidemark.stream.command.StreamCommand.Maintain;
import io.tidemark.stream.command.StreamCommand.MarkInactive;
import io.tidemark.stream.command.StreamCommand.PutConsumer;
import io.tidemark.stream.command.StreamCommand.ReceiveDeadLetters;
import io.tidemark.stream.command.StreamCommand.RecordProgress;
import io.tidemark.stream.command.StreamCommand.RemoveConsumer;
import io.tidemark.stream.command.StreamCommand.RemoveExpired;
import io.tidemark.stream.command.StreamCommand.ResetConsumer;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.append.Appender;
import io.tidemark.stream.state.append.DueWork;
import io.tidemark.stream.state.append.Expiry;
import io.tidemark.stream.state.append.PublishValidator;
import io.tidemark.stream.state.append.TtlScan;
import io.tidemark.stream.state.content.ConsumerState;
import io.tidemark.stream.state.content.EntryZones;
import io.tidemark.stream.state.content.ProgressValidator;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.removal.BlockCompaction;
import io.tidemark.stream.state.removal.BlockOverlapRepair;
import io.tidemark.stream.state.removal.Eviction;
import io.tidemark.stream.state.removal.IncrementalRemoval;
import io.tidemark.stream.state.removal.IndexSweep;
import io.tidemark.stream.state.removal.PrefixTruncation;
import io.tidemark.stream.state.removal.Removal;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.ChainRow;
import io.tidemark.stream.state.table.DeadLetters;
import io.tidemark.stream.state.table.Proposers;
import io.tidemark.stream.state.table.RemovalRows;
import io.tidemark.stream.state.table.SourcePositions;
import io.tidemark.stream.state.table.StagedBatches;
import io.tidemark.stream.state.table.StreamHalt;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.Totals;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands of one stream in a group. All in-memory state is a cache of the stream's tables. */
final class ReplicatedStream {
    private static final int FREED_DEDUP_ROWS = 1000;

    private final int stream;
    private final StreamContent content;
    private final Proposers proposers;
    private Configure configured;
    private @Nullable StreamHalt stop;
    private boolean isClosed;

    private ReplicatedStream(int stream, int maxRemoved, Configure configured, Totals totals) {
        this.stream = stream;
        this.configured = configured;
        content = new StreamContent(stream, maxRemoved, configured.config(), totals);
        proposers = new Proposers(stream);
    }

    /** Returns null if the tables have no such stream. */
    static @Nullable ReplicatedStream open(int stream, int maxRemoved, Reads reads) {
        Configure configured = StreamTables.configured(reads, stream);
        if (configured == null) {
            if (reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.TOTALS_ROW)) != null) {
                throw new CorruptException("stream " + stream + " has state and no config");
            }
            return null;
        }
        ReplicatedStream opened = new ReplicatedStream(stream, maxRemoved, configured, Totals.read(reads, stream));
        opened.proposers.open(reads);
        opened.content.consumers.open(reads);
        opened.stop = StreamHalt.read(reads, stream);
        opened.content.isRemoving = RemovalRows.isLeft(reads, stream);
        opened.content.open(reads);
        opened.isClosed = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.CLOSED_ROW)) != null;
        return opened;
    }

    static ReplicatedStream create(
            int stream,
            int maxRemoved,
            Configure command,
            ApplyVersion rules,
            WriteBatch batch,
            List<StreamEffect> effects) {
        Totals totals = new Totals();
        totals.firstSequence = Math.max(1, command.config().firstSequence());
        totals.lastSequence = totals.firstSequence - 1;
        totals.metaRevision = command.metaRevision();
        totals.write(batch, stream);
        ReplicatedStream created = new ReplicatedStream(stream, maxRemoved, command, totals);
        created.writeConfig(command, batch, effects);
        created.content.consumers.open(batch);
        if (ChainRules.isChained(command.config()) && rules.isAtLeast(ApplyVersion.FORMAT_8)) {
            ChainHead head = ChainHead.of(command.config()).orElse(ChainHead.START);
            created.content.chainHead = head;
            ChainRow.write(batch, stream, head);
        }
        return created;
    }

    /** Halts the stream because an entry cannot be applied. Later commands are refused, see {@link StreamHalt}. */
    void stop(
            Position position, long metaRevision, RuntimeException cause, ApplyVersion applyVersion, WriteBatch batch) {
        StreamHalt made =
                StreamHalt.at(position, Math.max(metaRevision, content.totals.metaRevision), cause, applyVersion);
        made.write(batch, stream);
        stop = made;
    }

    /** The approximate memory that {@link #dropCaches} would free. */
    long cachedBytes() {
        return content.blocks.cachedBytes() + content.subjects.cachedBytes();
    }

    /** Clears the block and subject caches. Called between commands. */
    void dropCaches() {
        content.blocks.dropCache();
        content.subjects.dropCache();
    }

    StreamReply apply(Position position, StreamEntry entry, WriteBatch batch, List<StreamEffect> effects) {
        StreamCommand command = entry.command();
        content.applyVersion = entry.rules();
        content.zones = new EntryZones(entry.zones(), entry.rules());
        content.subjectsToSearch =
                content.appliesAtLeast(ApplyVersion.FORMAT_7) ? PublishValidator.MAX_SEARCHED_SUBJECTS : Long.MAX_VALUE;
        StreamHalt stopped = stop;
        if (stopped != null
                && !stopped.isEndedBy(command)
                && !(content.appliesAtLeast(ApplyVersion.FORMAT_7) && stopped.isOfAFixedDefect(content.config))) {
            return refuse(position, command, stopped.rejected(), batch);
        }
        if (stopped != null) {
            StreamHalt.delete(batch, stream);
            stop = null;
        }
        if (isClosed && (command instanceof Frame || command instanceof ReceiveDeadLetters)) {
            return refuse(position, command, StreamCommand.CloseIfUnused.CLOSED, batch);
        }
        StreamReply reply = switch (command.kind()) {
            case FRAME -> frame(position, (Frame) command, batch, effects);
            case RECORD_PROGRESS -> recordProgress(position, (RecordProgress) command, batch, effects);
            case CONFIGURE -> configure(position, (Configure) command, batch, effects);
            case PUT_CONSUMER -> putConsumer(position, (PutConsumer) command, batch, effects);
            case REMOVE_CONSUMER -> removeConsumer(position, (RemoveConsumer) command, batch, effects);
            case REMOVE_EXPIRED -> removeExpired(position, (RemoveExpired) command, batch, effects);
            case FREE -> free(position, (Maintain) command, batch, effects);
            case PLACE -> place(position, (AppendAtSequences) command, batch, effects);
            case TAKE -> take(position, (AppendSourced) command, batch, effects);
            case RECEIVE -> receive(position, (ReceiveDeadLetters) command, batch, effects);
            case HANDED_ON -> handedOn((DeadLettersForwarded) command, batch);
            case RESET_CONSUMER -> resetConsumer(position, (ResetConsumer) command, batch, effects);
            case MARK_INACTIVE -> content.consumers.markInactive((MarkInactive) command, batch, effects);
            case CLOSE_IF_UNUSED -> closeIfUnused(position, (StreamCommand.CloseIfUnused) command, batch);
            case LEAVE, DROP ->
                throw new IllegalArgumentException(command.kind() + " is the group's, not the stream's");
        };
        if (BlockCompaction.isNeeded(content) || content.totals.mayOverlap()) {
            effects.add(new StreamEffect.MaintenanceNeeded(stream));
        }
        return reply;
    }

    private StreamReply refuse(Position position, StreamCommand command, Rejected reason, WriteBatch batch) {
        if (!(command instanceof Frame frame)) {
            return new StreamReply.Refused(reason);
        }
        StreamReply known = proposers.validate(position, frame, batch);
        if (known != null) {
            return known;
        }
        FrameOutcome outcome = new FrameOutcome.Declined(reason);
        proposers.applied(position, frame, outcome, batch);
        return new StreamReply.FrameApplied(frame.number(), outcome);
    }

    private StreamReply frame(Position position, Frame frame, WriteBatch batch, List<StreamEffect> effects) {
        StreamReply known = proposers.validate(position, frame, batch);
        if (known != null) {
            return known;
        }
        FrameOutcome outcome = operate(position, frame.operation(), batch, effects);
        if (proposers.applied(position, frame, outcome, batch)) {
            effects.add(new StreamEffect.MaintenanceNeeded(stream));
        }
        return new StreamReply.FrameApplied(frame.number(), outcome);
    }

    private FrameOutcome operate(
            Position position, FrameOperation operation, WriteBatch batch, List<StreamEffect> effects) {
        if (operation instanceof FrameOperation.Append append) {
            return new Appender(content, position, append.block(), batch, effects).append(append);
        }
        if (operation instanceof FrameOperation.Purge purge) {
            return purge(position, purge, batch, effects);
        }
        if (operation instanceof FrameOperation.Delete delete) {
            return delete(position, delete, batch, effects);
        }
        if (operation instanceof FrameOperation.ResetConsumer reset) {
            FrameOutcome outcome =
                    content.consumers.reset(position, reset, batch, new StreamReader(batch, stream), effects);
            if (reset.freesSkipped()) {
                new IncrementalRemoval(content, position, batch, effects).dropUnneeded();
            }
            return outcome;
        }
        return new FrameOutcome.Declined(((FrameOperation.Nothing) operation).reason());
    }

    private StreamReply place(
            Position position, AppendAtSequences command, WriteBatch batch, List<StreamEffect> effects) {
        return reply(new Appender(content, position, command.messages(), batch, effects)
                .place(command.places(), command.lastSequence(), command.heedsLimits()));
    }

    private StreamReply take(Position position, AppendSourced command, WriteBatch batch, List<StreamEffect> effects) {
        if (SourcePositions.read(batch, stream, command.source(), command.origin()) != command.previous()) {
            return new StreamReply.Done();
        }
        MessageOutcome refused =
                new Appender(content, position, command.messages(), batch, effects).appendTaken(command.heedsLimits());
        long last = refused == null
                ? command.lastSequence()
                : Math.max(command.previous(), sequenceThere(command.messages(), refused.index()) - 1);
        SourcePositions.write(batch, stream, command.source(), last, command.origin());
        return reply(refused);
    }

    /** The sequence that a copied message had in its source stream. */
    private static long sequenceThere(MessageBlock messages, int index) {
        String mark = HeaderBlock.value(messages.walkTo(index).headers(), SourceHeader.HEADER);
        return SourceHeader.parse(String.valueOf(mark)).orElseThrow().sequence();
    }

    private static StreamReply reply(@Nullable MessageOutcome refused) {
        return refused instanceof MessageOutcome.NotStored notStored
                ? new StreamReply.Refused(notStored.reason())
                : new StreamReply.Done();
    }

    /** Stores dead letters from another stream's consumers, skipping those already received. */
    private StreamReply receive(
            Position position, ReceiveDeadLetters command, WriteBatch batch, List<StreamEffect> effects) {
        if (content.config.permissions().sealed() || content.config.origins().mirror() != null) {
            return new StreamReply.Refused(JetStreamApiError.STREAM_INVALID_CONFIG.with(
                    "stream " + content.config.name() + " is sealed or a mirror, and takes no dead letters"));
        }
        String key = SourcePositions.ofDeadLetters(command.sender());
        long known = SourcePositions.read(batch, stream, key, "");
        MessageBlock.Builder fresh =
                new MessageBlock.Builder(command.messages().bytes().size());
        MessageBlock.Walk walk = command.messages().walk();
        long last = known;
        for (SequenceRange range : command.numbers()) {
            for (long number = range.first(); number <= range.last() && walk.next(); number++) {
                if (number > known) {
                    fresh.addRecord(walk.record());
                    last = number;
                }
            }
        }
        if (last == known) {
            return new StreamReply.Done();
        }
        Rejected refusal = new Appender(content, position, fresh.build(), batch, effects).appendDeadLetters();
        if (refusal != null) {
            return new StreamReply.Refused(refusal);
        }
        SourcePositions.write(batch, stream, key, last, "");
        return new StreamReply.Done();
    }

    /** A stream also stays while a publisher may repeat a message, which a new stream would store again. */
    private StreamReply closeIfUnused(Position position, StreamCommand.CloseIfUnused command, WriteBatch batch) {
        Totals totals = content.totals;
        boolean mayBeRepeated =
                content.dedup.holdsAny(batch, position.timeNanos(), content.config.duplicateWindowNanos());
        boolean isUnused = totals.messages == 0
                && totals.lastSequence == command.lastSequence()
                && content.consumers.count() == 0
                && !StagedBatches.isAny(batch, stream)
                && DeadLetters.waitingBytes(batch, stream) == 0
                && !mayBeRepeated;
        if (isUnused && !isClosed) {
            isClosed = true;
            batch.put(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.CLOSED_ROW), Bytes.EMPTY);
        }
        return isClosed ? new StreamReply.Done() : new StreamReply.Refused(JetStreamApiError.BAD_REQUEST.rejected());
    }

    private StreamReply handedOn(DeadLettersForwarded command, WriteBatch batch) {
        if (command.isRefused()) {
            DeadLetters.putBehind(batch, stream, command.target(), command.lastNumber());
        } else {
            DeadLetters.remove(batch, stream, command.target(), command.lastNumber());
        }
        return new StreamReply.Done();
    }

    private FrameOutcome purge(
            Position position, FrameOperation.Purge purge, WriteBatch batch, List<StreamEffect> effects) {
        if (content.config.permissions().sealed()) {
            return new FrameOutcome.Declined(JetStreamApiError.SEALED.rejected());
        }
        if (content.config.permissions().denyPurge()) {
            return new FrameOutcome.Declined(JetStreamApiError.PURGE_FAILED.with("stream purge not permitted"));
        }
        if (content.chainHead != null
                && !purge.filter().isEmpty()
                && !purge.filter().equals(">")) {
            return new FrameOutcome.Declined(
                    JetStreamApiError.PURGE_FAILED.with("a tamper-evident stream can not be purged by subject"));
        }
        FrameOutcome.Purged purged =
                new IncrementalRemoval(content, position, batch, effects).purge(purge, Cause.PURGE, content.maxRemoved);
        boolean isValid = purge.filter().isEmpty() || Subject.isValid(purge.filter());
        if (purged.rest() == null && isValid && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            content.consumers.purged(position, SubjectFilter.of(purge.filter()), batch);
        }
        return purged;
    }

    private FrameOutcome delete(
            Position position, FrameOperation.Delete delete, WriteBatch batch, List<StreamEffect> effects) {
        if (content.config.permissions().sealed()) {
            return new FrameOutcome.Declined(JetStreamApiError.SEALED.rejected());
        }
        if (content.config.permissions().denyDelete()) {
            return declined("message delete not permitted");
        }
        long sequence = delete.sequence();
        if (sequence > content.totals.lastSequence) {
            return content.config.storage() == Storage.MEMORY && content.appliesAtLeast(ApplyVersion.FORMAT_7)
                    ? notFound(sequence)
                    : declined("stream store EOF");
        }
        if (sequence < content.totals.firstSequence) {
            return content.config.storage() == Storage.MEMORY && content.appliesAtLeast(ApplyVersion.FORMAT_8)
                    ? notFound(sequence)
                    : declined("no message found");
        }
        if (content.chainHead != null && sequence != content.totals.firstSequence) {
            return declined("only the oldest message of a tamper-evident stream can be deleted");
        }
        Removal removal = new Removal(content, position, batch, effects);
        BlockInfo info = content.blocks.holding(batch, sequence);
        if (info == null || !removal.mark(info, sequence)) {
            return notFound(sequence);
        }
        removal.commit(Cause.DELETE);
        if (delete.erase() == FrameOperation.Erase.OVERWRITE) {
            content.blocks.erase(batch, info.firstSequence(), sequence, position);
            content.totals.write(batch, stream);
        }
        return new FrameOutcome.Deleted();
    }

    private static FrameOutcome notFound(long sequence) {
        return new FrameOutcome.Declined(JetStreamApiError.SEQUENCE_NOT_FOUND.with(Long.toString(sequence)));
    }

    private static FrameOutcome declined(String why) {
        return new FrameOutcome.Declined(JetStreamApiError.MESSAGE_DELETE_FAILED.with(why));
    }

    private StreamReply recordProgress(
            Position position, RecordProgress command, WriteBatch batch, List<StreamEffect> effects) {
        ProgressValidator validator = new ProgressValidator(content, position, batch, effects);
        StreamReply reply = validator.record(command);
        List<Long> settled = validator.settled();
        if (content.config.retention() == Retention.INTEREST && settled.size() > content.maxRemoved) {
            new IncrementalRemoval(content, position, batch, effects)
                    .dropUnneeded(Collections.min(settled), validator.settledEnd());
        } else if (content.config.retention() != Retention.LIMITS && !settled.isEmpty()) {
            Removal removal = new Removal(content, position, batch, effects);
            // A work queue message has only one consumer, unless other streams mirror or source the queue.
            boolean isShared = content.config.retention() == Retention.INTEREST
                    || content.appliesAtLeast(ApplyVersion.FORMAT_6) && content.consumers.hasSourcing();
            for (long sequence : settled) {
                if (!isShared || isSettled(sequence, batch)) {
                    removal.mark(sequence);
                }
            }
            removal.commit(Cause.ACKED);
        }
        return reply;
    }

    private boolean isSettled(long sequence, Reads reads) {
        BlockInfo info = content.blocks.holding(reads, sequence);
        return info != null
                && info.isAlive(sequence)
                && !content.consumers.isNeeded(
                        reads,
                        sequence,
                        content.blocks.walkTo(reads, info, sequence).subject());
    }

    private StreamReply configure(Position position, Configure command, WriteBatch batch, List<StreamEffect> effects) {
        if (!command.streamId().equals(configured.streamId())) {
            throw new IllegalStateException(
                    "stream " + stream + " is " + configured.streamId() + " and not " + command.streamId());
        }
        if (command.equals(configured)) {
            return new StreamReply.Done();
        }
        if (command.metaRevision() < content.totals.metaRevision) {
            return outdated(command.metaRevision());
        }
        content.totals.metaRevision = command.metaRevision();
        StreamConfig before = content.config;
        content.totals.renamed(before, command.config());
        configured = command;
        content.config = command.config();
        content.totals.write(batch, stream);
        writeConfig(command, batch, effects);
        shrink(position, before, batch, effects);
        boolean allowsTtlNow = command.config().permissions().allowMessageTtl()
                && !before.permissions().allowMessageTtl();
        if (allowsTtlNow && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            new TtlScan(content, batch, effects).begin();
        }
        return new StreamReply.Done();
    }

    /** The row carries no apply version, so every build writes the same bytes. */
    private void writeConfig(Configure command, WriteBatch batch, List<StreamEffect> effects) {
        batch.put(
                StreamTables.STATE,
                StreamTables.stateKey(stream, StreamTables.CONFIGURE_ROW),
                new StreamEntry(stream, command, ApplyVersion.UP_TO_FORMAT_5).encode());
        effects.add(new StreamEffect.Configured(stream));
    }

    /** Removes the messages that the new config's limits or retention policy no longer allow. */
    private void shrink(Position position, StreamConfig before, WriteBatch batch, List<StreamEffect> effects) {
        long perSubject = content.config.limits().maxMessagesPerSubject();
        long perSubjectBefore = before.limits().maxMessagesPerSubject();
        if (perSubject > 0 && (perSubjectBefore <= 0 || perSubject < perSubjectBefore)) {
            new IncrementalRemoval(content, position, batch, effects).limitSubjects();
        }
        new PrefixTruncation(content, position, batch, effects).beyondLimits();
        Eviction.evict(content, position, batch, effects, content.maxRemoved);
        if (content.config.retention() != before.retention()) {
            new IncrementalRemoval(content, position, batch, effects).dropUnneeded();
        }
    }

    private StreamReply putConsumer(
            Position position, PutConsumer command, WriteBatch batch, List<StreamEffect> effects) {
        if (command.metaRevision() < content.totals.metaRevision) {
            return outdated(command.metaRevision());
        }
        seen(command.metaRevision(), batch);
        ConsumerState present = content.consumers.find(command.consumerId());
        List<String> subjects = command.config().filterSubjects();
        boolean isFreeing =
                present != null && !present.config().filterSubjects().equals(subjects);
        long neededFrom = isFreeing ? content.consumers.neededFrom(command.consumerId()) : Long.MAX_VALUE;
        StreamReply reply = content.consumers.put(position, command, batch, new StreamReader(batch, stream), effects);
        new IncrementalRemoval(content, position, batch, effects).dropUnneededFrom(neededFrom);
        return reply;
    }

    private StreamReply resetConsumer(
            Position position, ResetConsumer command, WriteBatch batch, List<StreamEffect> effects) {
        StreamReply reply = content.consumers.reset(position, command, batch, effects);
        new IncrementalRemoval(content, position, batch, effects).dropUnneeded();
        return reply;
    }

    private StreamReply removeConsumer(
            Position position, RemoveConsumer command, WriteBatch batch, List<StreamEffect> effects) {
        if (command.metaRevision() < content.totals.metaRevision) {
            return outdated(command.metaRevision());
        }
        seen(command.metaRevision(), batch);
        long neededFrom = content.consumers.neededFrom(command.consumerId());
        StreamReply reply = content.consumers.remove(command, batch, effects);
        new IncrementalRemoval(content, position, batch, effects).dropUnneededFrom(neededFrom);
        return reply;
    }

    private void seen(long metaRevision, WriteBatch batch) {
        if (metaRevision > content.totals.metaRevision) {
            content.totals.metaRevision = metaRevision;
            content.totals.write(batch, stream);
        }
    }

    private StreamReply outdated(long metaRevision) {
        return new StreamReply.Refused(JetStreamApiError.STREAM_INVALID_CONFIG.with(
                "revision " + metaRevision + " is older than " + content.totals.metaRevision));
    }

    /** The config may have changed since the cutoff was computed, so the log time and current config cap the cutoff. */
    private StreamReply removeExpired(
            Position position, RemoveExpired command, WriteBatch batch, List<StreamEffect> effects) {
        long maxAge = content.config.limits().maxAgeNanos();
        if (maxAge > 0) {
            long cutoff = Math.min(command.cutoffNanos(), position.timeNanos() - maxAge);
            expire(position, cutoff, content.maxRemoved, batch, effects);
        }
        return new StreamReply.Done();
    }

    private void expire(Position position, long cutoffNanos, long limit, WriteBatch batch, List<StreamEffect> effects) {
        boolean more = new Expiry(content, position, batch, effects).older(cutoffNanos, limit);
        long left = more ? cutoffNanos : 0;
        if (left != content.totals.expireAtNanos) {
            content.totals.expireAtNanos = left;
            content.totals.write(batch, stream);
        }
        if (more) {
            effects.add(new StreamEffect.MaintenanceNeeded(stream));
        }
    }

    private StreamReply free(Position position, Maintain command, WriteBatch batch, List<StreamEffect> effects) {
        int limit = Math.min(command.limit(), content.maxRemoved);
        if (content.totals.mayOverlap() && content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            content.totals.alignUpgrade();
            new BlockOverlapRepair(content, position, batch).proceed(limit);
            new IndexSweep(content, batch, effects).beginRepair();
            return new StreamReply.Done();
        }
        long expireAtNanos = content.totals.expireAtNanos;
        if (expireAtNanos > 0) {
            expire(position, expireAtNanos, limit, batch, effects);
        }
        new IncrementalRemoval(content, position, batch, effects).proceed(limit);
        if (content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            new TtlScan(content, batch, effects).proceed(limit);
        }
        new DueWork(content, position, batch, effects)
                .run(limit, content.appliesAtLeast(ApplyVersion.FORMAT_7) ? command.roomBytes() : Long.MAX_VALUE);
        new PrefixTruncation(content, position, batch, effects).beyondLimits();
        Eviction.evict(content, position, batch, effects, limit);
        new IndexSweep(content, batch, effects).proceed(limit);
        if (!content.isRemoving) {
            new BlockCompaction(content, position, batch).proceed(limit);
        }
        content.dedup.expire(batch, position.timeNanos(), content.config.duplicateWindowNanos(), FREED_DEDUP_ROWS);
        proposers.removeExpired(position, batch);
        return new StreamReply.Done();
    }
}
