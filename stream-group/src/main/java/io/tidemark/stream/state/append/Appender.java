package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.state.append.Overlay.Touched;
import io.tidemark.stream.state.append.StoredForm.Rewritten;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.MessageTtl;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.removal.Eviction;
import io.tidemark.stream.state.removal.IncrementalRemoval;
import io.tidemark.stream.state.removal.Removal;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.ChainRow;
import io.tidemark.stream.state.table.DueTable;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.StagedBatches;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Appends messages to a stream. Each published message is validated against the state that all earlier messages leave;
 * messages that the stream generates or copies from other streams skip publish validation. Accepted messages are
 * written as one block, or as several if something must happen in order between them (a skipped sequence, a rollup, a
 * gap). One instance per command. Hot path.
 */
public final class Appender {
    private static final long MAX_BLOCK_BYTES = 1 << 20;

    private final StreamContent content;
    private final StreamConfig config;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final List<MessageOutcome> exceptions = new ArrayList<>();
    private final boolean enforcesTotalsOnPublish;
    private final MessageBlock frame;
    private final Overlay overlay;
    private final PublishValidator validator;
    private final StoredForm form;
    private final Eviction eviction;
    private final boolean isRepublished;
    /** The number of leading messages in the frame that fit within the account's storage limit. */
    private int hasRoomFor = Integer.MAX_VALUE;

    /** Whether the messages keep the sequences that they had in another stream or a backup. */
    private boolean isPlacing;

    private long firstAccepted;
    private int accepted;

    private final List<Bytes> overLimit = new ArrayList<>();
    /** Sequences of the schedules to remove because they fired for the last time or were cancelled. */
    private final List<Long> ended = new ArrayList<>();

    private @Nullable Touched near;
    private boolean isNearMine;
    private Bytes nearSubject = Bytes.EMPTY;
    private final BitSet run = new BitSet();
    private final BitSet ageless = new BitSet();
    private final List<Long> previous = new ArrayList<>();
    private final Map<Integer, Rewritten> rewritten = new LinkedHashMap<>();
    private long runFirst;
    private int runCount;
    private long runBytes;
    /** At the last message that was copied into a run's block; null before the first. */
    private MessageBlock.@Nullable Walk runWalk;

    public Appender(
            StreamContent content,
            Position position,
            MessageBlock frame,
            WriteBatch batch,
            List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.frame = frame;
        this.batch = batch;
        this.effects = effects;
        config = content.config;
        enforcesTotalsOnPublish = Limits.enforcesTotalsOnPublish(config);
        overlay = new Overlay(content, batch);
        validator = new PublishValidator(content, position, batch, overlay, PublishValidator.Scope.SINGLE);
        form = new StoredForm(content, position, batch);
        eviction = new Eviction(content, position, batch, effects);
        isRepublished = config.features().republish() != null;
    }

    /** Validates and appends the frame's published messages. */
    public FrameOutcome.Appended append(FrameOperation.Append given) {
        hasRoomFor = frame.count() - given.tooMany();
        expireIds();
        Chains chains = new Chains(given.chains());
        MessageBlock.Walk walk = frame.walk();
        while (walk.next()) {
            Touched subject = touch(walk);
            if (chains.isBroken(walk.index(), exceptions)) {
                exceptions.add(
                        new MessageOutcome.NotStored(walk.index(), JetStreamApiError.FAST_BATCH_UNKNOWN.rejected()));
            } else if (isNearMine && !given.knowsFeatures() && PublishValidator.wasRefused(config, walk)) {
                exceptions.add(new MessageOutcome.NotStored(
                        walk.index(), JetStreamApiError.STREAM_INVALID_CONFIG.with("not supported then")));
            } else if (isNearMine) {
                take(walk, subject);
            } else {
                exceptions.add(new MessageOutcome.NotMine(walk.index()));
            }
        }
        finish();
        return new FrameOutcome.Appended(firstAccepted, accepted, exceptions);
    }

    /**
     * Stores messages that the stream generated, without validation or a subject check. Limits and rollups still apply.
     */
    void appendOwn() {
        MessageBlock.Walk walk = frame.walk();
        while (walk.next()) {
            accept(walk, overlay.touch(walk.subjectBytes()), PublishHeaders.of(walk));
        }
        finish();
    }

    /**
     * Stores messages copied from a source. Only duplicates (by message ID) are skipped.
     *
     * @return the first message that does not fit, if {@code heedsLimits} is set; that message and all later ones are
     *     not stored
     */
    public @Nullable MessageOutcome appendTaken(boolean heedsLimits) {
        expireIdsOfCopies();
        if (frame.count() > 0) {
            Counters.noteSourcing(content, batch);
        }
        MessageOutcome refused = null;
        MessageBlock.Walk walk = frame.walk();
        while (refused == null && walk.next()) {
            PublishHeaders headers = CopiedHeaders.sourced(content, walk);
            if (!validator.isDuplicate(headers)) {
                Touched subject = touchCopy(walk);
                refused = heedsLimits ? validator.validateCopy(walk, subject, headers) : null;
                if (refused == null) {
                    accept(walk, subject, headers);
                }
            }
        }
        finish();
        return refused;
    }

    /**
     * Stores dead letters from other streams, all or none. Returns the reason if none is stored. The messages' headers
     * are kept but not interpreted.
     */
    public @Nullable Rejected appendDeadLetters() {
        MessageBlock.Walk letter = frame.walk();
        while (content.appliesAtLeast(ApplyVersion.FORMAT_7) && letter.next()) {
            if (validator.validateSize(letter) instanceof MessageOutcome.NotStored refused) {
                return refused.reason();
            }
        }
        return appendWhole(walk -> PublishHeaders.NONE);
    }

    /** Stores all messages of an atomic batch or none. Returns the reason if none is stored. */
    @Nullable
    Rejected appendBatch() {
        return appendWhole(PublishHeaders::of);
    }

    private @Nullable Rejected appendWhole(Function<MessageBlock.Walk, PublishHeaders> headersOf) {
        Rejected refusal = AtomicBatchValidator.refusal(content, position, batch, frame, headersOf);
        if (refusal == null) {
            MessageBlock.Walk walk = frame.walk();
            while (walk.next()) {
                accept(walk, touch(walk), headersOf.apply(walk));
            }
            finish();
        }
        return refusal;
    }

    /**
     * Stores messages with their original sequences and timestamps. A message at or below the stream's last sequence is
     * already stored or has since been removed, and is skipped, so the call is idempotent. The only validation is the
     * limit check, if {@code heedsLimits} is set.
     *
     * @param places one sequence per message of the frame, ascending, possibly with gaps
     * @param lastSequence the stream's last sequence is raised to at least this value
     * @return the first message that does not fit; that message and all later ones are not stored
     */
    public @Nullable MessageOutcome place(List<SequenceRange> places, long lastSequence, boolean heedsLimits) {
        expireIdsOfCopies();
        Counters.noteRestored(content, batch, frame);
        isPlacing = true;
        MessageOutcome refused = null;
        MessageBlock.Walk walk = frame.walk();
        for (SequenceRange range : places) {
            for (long sequence = range.first();
                    refused == null && sequence <= range.last() && walk.next();
                    sequence++) {
                if (sequence > overlay.lastSequence()) {
                    Touched subject = touchCopy(walk);
                    PublishHeaders headers = CopiedHeaders.placed(content, walk, position.timeNanos());
                    refused = heedsLimits ? validator.validateCopy(walk, subject, headers) : null;
                    if (refused == null) {
                        accept(walk, subject, headers, sequence);
                    }
                }
            }
        }
        if (refused == null && lastSequence > overlay.lastSequence()) {
            closeRun();
            overlay.use(lastSequence, content.totals.lastTimeNanos);
        }
        finish();
        return refused;
    }

    /** Expires more deduplication rows than one command adds, so that cleanup keeps up. */
    private void expireIds() {
        content.dedup.expire(batch, position.timeNanos(), config.duplicateWindowNanos(), 2);
    }

    private void expireIdsOfCopies() {
        if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            expireIds();
        }
    }

    /** The stream's subject transform also applies to copied messages. A backup's subjects are already transformed. */
    private Touched touchCopy(MessageBlock.Walk walk) {
        boolean isMapped =
                form.isMapped() && content.appliesAtLeast(ApplyVersion.FORMAT_6) && !config.isBeingRestored();
        return overlay.touch(isMapped ? form.subject(walk) : walk.subjectBytes());
    }

    private Touched touch(MessageBlock.Walk walk) {
        Touched subject = near;
        if (subject == null || !nearSubject.equals(walk.subjectBytes())) {
            nearSubject = walk.subjectBytes();
            isNearMine = content.takes(nearSubject.utf8());
            subject = overlay.touch(form.subject(walk));
            near = form.isMapped() ? null : subject; // a transform may give each message a different subject
        }
        return subject;
    }

    private void take(MessageBlock.Walk walk, Touched subject) {
        PublishHeaders headers = PublishHeaders.of(walk);
        MessageOutcome exception = validator.validateSize(walk);
        if (exception != null) {
            exceptions.add(exception);
        } else if (headers.batchId != null) {
            exceptions.add(hasRoom(walk) ? stage(walk, headers) : withoutRoom(walk));
        } else {
            exception = validator.validate(walk, subject, headers);
            if (exception != null) {
                exceptions.add(exception);
            } else if (hasRoom(walk)) {
                accept(walk, subject, headers);
            } else {
                exceptions.add(withoutRoom(walk));
            }
        }
    }

    private boolean hasRoom(MessageBlock.Walk walk) {
        return walk.index() < hasRoomFor;
    }

    private static MessageOutcome withoutRoom(MessageBlock.Walk walk) {
        return new MessageOutcome.NotStored(walk.index(), JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED.rejected());
    }

    private MessageOutcome stage(MessageBlock.Walk walk, PublishHeaders headers) {
        int index = walk.index();
        if (!config.permissions().allowAtomic()) {
            return new MessageOutcome.NotStored(index, JetStreamApiError.ATOMIC_PUBLISH_DISABLED.rejected());
        }
        StagedBatches.Step step = content.batches.take(batch, position, headers, walk, stagedZone(headers), effects);
        Rejected refusal = step.refused();
        MessageBlock complete = step.complete();
        if (complete != null) {
            closeRun();
            overlay.write(0, position.timeNanos());
            near = null;
            content.zones = content.zones.and(step.zones());
            refusal = new Appender(content, position, complete, batch, effects).appendBatch();
        }
        if (refusal != null) {
            return new MessageOutcome.NotStored(index, refusal);
        }
        return complete == null
                ? new MessageOutcome.Staged(index)
                : new MessageOutcome.Committed(
                        index, String.valueOf(headers.batchId), complete.count(), content.totals.lastSequence);
    }

    /** A batch is validated by the entry that commits it, and that entry lacks the time zones of earlier messages. */
    private @Nullable ZoneOffsets stagedZone(PublishHeaders headers) {
        return headers.scheduleTimeZone == null || !content.appliesAtLeast(ApplyVersion.FORMAT_7)
                ? null
                : content.zones
                        .known(headers.scheduleTimeZone, position.timeNanos())
                        .orElse(null);
    }

    private void accept(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        if (headers.schedule != null
                && headers.rollup == null
                && config.features().allowSchedules()) {
            headers.rollup = "sub"; // a subject has at most one schedule
        }
        // A message without consumer interest closes the run but triggers no eviction.
        boolean mayExceedLimits =
                runCount > 0 || !overLimit.isEmpty() || accepted > 0 && content.appliesAtLeast(ApplyVersion.FORMAT_7);
        if (rollsUp(subject, headers) && subject.wanted && mayExceedLimits) {
            // Enforce the limits before the rollup frees space, as if the messages had arrived one by one.
            closeRun();
            if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
                overlay.write(0, position.timeNanos()); // drops summaries that the eviction may delete
                near = null;
            }
            evict();
            accept(walk, overlay.touch(subject.subject), headers, overlay.lastSequence() + 1);
        } else {
            accept(walk, subject, headers, overlay.lastSequence() + 1);
        }
    }

    /** A rollup of an empty subject has no effect. */
    private static boolean rollsUp(Touched subject, PublishHeaders headers) {
        return headers.rollup != null
                && (subject.count() > 0
                        || Text.equalsIgnoreCase(headers.rollup, "all")
                        || Subject.hasWildcard(subject.subject.utf8()));
    }

    private void accept(MessageBlock.Walk walk, Touched subject, PublishHeaders headers, long sequence) {
        accepted++;
        if (firstAccepted == 0) {
            firstAccepted = sequence;
        }
        if (headers.messageId != null && isInDuplicateWindow(walk)) {
            overlay.remember(Bytes.utf8(headers.messageId), sequence, position.timeNanos());
        }
        String rollup = rollsUp(subject, headers) ? headers.rollup : null;
        if (!subject.wanted) {
            // No consumer has interest: use up the sequence and store nothing.
            closeRun();
            overlay.use(sequence, position.timeNanos());
            if (content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
                overlay.skipped(idOf(headers));
            }
            if (rollup != null && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
                overlay.write(0, position.timeNanos());
                near = null;
                eviction.rollUpUnstored(rollup, subject.subject);
            }
            return;
        }
        boolean replaces = enforcesTotalsOnPublish && isFull(subject);

        store(walk, subject, headers, sequence);
        if (rollup != null) {
            closeRun();
            eviction.rollUp(rollup, subject.subject, sequence);
            evict();
        } else if (replaces) {
            closeRunAndReplace();
            evict();
        }
    }

    private static Bytes idOf(PublishHeaders headers) {
        return headers.messageId == null ? Bytes.EMPTY : Bytes.utf8(headers.messageId);
    }

    /** A message that keeps its original timestamp may already be outside the deduplication window. */
    private boolean isInDuplicateWindow(MessageBlock.Walk walk) {
        long now = position.timeNanos();
        long ageNanos = content.appliesAtLeast(ApplyVersion.FORMAT_6) ? Math.max(0, now - walk.timeNanos(now)) : 0;
        return ageNanos < config.duplicateWindowNanos();
    }

    private boolean isFull(Touched subject) {
        long max = config.limits().maxMessagesPerSubject();
        return max > 0 && subject.count() >= max;
    }

    private void store(MessageBlock.Walk walk, Touched subject, PublishHeaders headers, long sequence) {
        Touched into = subject;
        if (runCount > 0 && (sequence != runFirst + runCount || runBytes > MAX_BLOCK_BYTES)) {
            closeRun();
            into = overlay.touch(subject.subject);
        }
        if (runCount == 0) {
            runFirst = sequence;
        }
        content.totals.holdsOthers |= !isNearMine;
        long timeNanos = walk.timeNanos(position.timeNanos());
        long ttlNanos = form.ttlNanos(headers);
        BigInteger sum = form.counterAfter(walk, into, headers);
        Rewritten changed = form.rewrite(walk, into, headers, ttlNanos);
        ChainHead head = content.chainHead;
        if (head != null && isPlacing) {
            form.restored(head, walk, sequence);
        } else if (head != null) {
            changed = form.chained(head, walk, changed, sequence, timeNanos);
        }
        if (sum != null) {
            exceptions.add(new MessageOutcome.Counted(walk.index(), sum.toString()));
        }
        int headerSize = walk.headerSize();
        int payloadSize = walk.payloadSize();
        if (changed != null) {
            rewritten.put(walk.index(), changed);
            headerSize = changed.headers().size();
            payloadSize = changed.payload().size();
        }
        long size = Limits.messageBytes(config.storage(), into.subject.size(), headerSize, payloadSize);
        if (ttlNanos == MessageTtl.NEVER) {
            ageless.set(runCount);
        } else if (ttlNanos > 0) {
            content.due.add(batch, MessageTtl.expiresAt(timeNanos, ttlNanos), sequence, DueTable.Kind.EXPIRE);
        }
        if (headers.schedule != null && config.features().allowSchedules()) {
            content.due.add(
                    batch, Schedules.next(content, headers, position.timeNanos()), sequence, DueTable.Kind.PUBLISH);
        } else if (Schedules.ends(headers) && config.features().allowSchedules()) {
            ended.add(
                    overlay.touch(Bytes.utf8(String.valueOf(headers.scheduler))).lastSequence());
        }
        if (config.features().allowSchedules() && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            if (headers.schedule != null) {
                new ScheduleRow(batch, content.stream, sequence).create();
            } else if (headers.scheduler == null && into.count() > 0) {
                new ScheduleRow(batch, content.stream, into.lastSequence()).cancel();
            }
        }
        if (isRepublished) {
            previous.add(into.lastSequence());
        }
        overlay.use(sequence, timeNanos);
        overlay.add(into, new Location(sequence, runFirst, size), runCount, idOf(headers));
        run.set(walk.index());
        runCount++;
        runBytes += size;
    }

    /** Writes the messages accepted since the last block as a new block. */
    private void closeRun() {
        if (runCount == 0) {
            return;
        }
        MessageBlock block = runBlock();
        content.blocks.append(
                batch, BlockInfo.of(runFirst, runBytes, block, (BitSet) ageless.clone(), position), block);
        long max = config.limits().maxMessagesPerSubject();
        for (Touched subject : overlay.touched()) {
            if (max > 0 && subject.isAdded() && subject.count() > max) {
                overLimit.add(subject.subject);
            }
        }
        overlay.write(runFirst, position.timeNanos());
        effects.add(new StreamEffect.MessagesArrived(content.stream, runFirst, position.timeNanos(), block, previous));
        run.clear();
        ageless.clear();
        previous.clear();
        rewritten.clear();
        runCount = 0;
        runBytes = 0;
        near = null;
    }

    /**
     * Like {@link #closeRun}, and also removes values replaced by key-value puts without reading the index or blocks.
     */
    private void closeRunAndReplace() {
        boolean isPlain = runCount > 0 && overlay.knowsReplaced() && overLimit.isEmpty() && ended.isEmpty();
        List<Location> replaced = isPlain ? overlay.indexLastOnly() : List.of();
        closeRun();
        eviction.removeReplaced(replaced);
    }

    private void finish() {
        closeRunAndReplace();
        overlay.write(0, position.timeNanos());
        if (!ended.isEmpty()) {
            Removal removal = new Removal(content, position, batch, effects);
            ended.forEach(removal::mark);
            removal.commit(Cause.PURGE);
        }
        evict();
        if (content.chainHead != null && accepted > 0) {
            ChainRow.write(batch, content.stream, content.chainHead);
        }
        content.dedup.flush(batch, position.timeNanos());
        content.due.announce(effects);
        long batchesExpireAt = content.batches.expiresAtNanos();
        if (batchesExpireAt != Long.MAX_VALUE) {
            effects.add(new StreamEffect.DueAt(content.stream, batchesExpireAt));
        }
        if (!content.totals.knowsPendingDeletes && content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            new IncrementalRemoval(content, position, batch, effects).showPendingDeletes();
        }
        content.totals.write(batch, content.stream);
    }

    private MessageBlock runBlock() {
        if (runCount == frame.count() && rewritten.isEmpty()) {
            return frame;
        }
        // A mirror of an origin with gaps has a run per message, so a run must not cost as much as the whole frame.
        MessageBlock.Builder builder =
                new MessageBlock.Builder((int) Math.min(frame.bytes().size(), runBytes + 16L * runCount));
        MessageBlock.Walk walk = runWalk == null ? frame.walk() : runWalk;
        runWalk = walk;
        while (builder.count() < runCount && walk.next()) {
            if (!run.get(walk.index())) {
                continue;
            }
            Rewritten changed = rewritten.get(walk.index());
            if (changed == null) {
                builder.addRecord(walk.record());
            } else {
                builder.add(changed.subject(), changed.headers(), changed.payload());
            }
            if (frame.isTimed()) {
                builder.at(walk.timeNanos(0));
            }
        }
        return builder.build();
    }

    /** Enforces the limits after a block was written. */
    private void evict() {
        if (!overLimit.isEmpty()) {
            // The excess can be larger than this frame only while a lowered limit is still being enforced.
            eviction.limitSubjects(overLimit, Math.max(content.maxRemoved, frame.count()));
            overLimit.clear();
        }
        Eviction.evict(content, position, batch, effects, content.maxRemoved);
    }
}
