package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.message.ChainLink;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.append.Overlay.Touched;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.MessageTtl;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a stream accepts a published message. Changes no stored state. The checks run in nats-server's order,
 * with deduplication first as in clustered nats-server. Hot path.
 */
public final class PublishValidator {
    private static final int MAX_HEADER_BYTES = 65_535;

    /** The most subjects that one command may search for expected-sequence headers with wildcard subjects. */
    public static final int MAX_SEARCHED_SUBJECTS = 50_000;

    private final StreamContent content;
    private final StreamConfig config;
    private final Position position;
    private final Reads reads;
    private final Overlay overlay;
    private final Scope scope;

    PublishValidator(StreamContent content, Position position, Reads reads, Overlay overlay, Scope scope) {
        this.scope = scope;
        this.content = content;
        this.position = position;
        this.reads = reads;
        this.overlay = overlay;
        config = content.config;
    }

    /** Whether a message is validated alone or as part of a batch. */
    enum Scope {
        /** A single message. */
        SINGLE,
        /** An atomic batch: a message's expectation headers cannot refer to earlier messages of the batch. */
        BATCH
    }

    /** Whether older builds refused the message because of its headers, even if the stream's config allowed them. */
    static boolean wasRefused(StreamConfig config, MessageBlock.Walk walk) {
        Bytes headers = walk.headers();
        String ttl = config.permissions().allowMessageTtl() ? HeaderBlock.value(headers, "Nats-TTL") : null;
        String batch = config.permissions().allowAtomic() ? HeaderBlock.value(headers, "Nats-Batch-Id") : null;
        return ttl != null && !ttl.isEmpty()
                || batch != null && !batch.isEmpty()
                || HeaderBlock.value(headers, "Nats-Scheduler") != null
                || HeaderBlock.value(headers, "Nats-Schedule-Next") != null;
    }

    /** Returns null if the stream is not sealed and allows a message of this size. */
    @Nullable
    MessageOutcome validateSize(MessageBlock.Walk walk) {
        if (config.permissions().sealed()) {
            return refused(walk.index(), JetStreamApiError.SEALED);
        }
        int maxSize = config.limits().maxMessageSize();
        return maxSize >= 0 && (long) walk.headerSize() + walk.payloadSize() > maxSize
                ? refused(walk.index(), JetStreamApiError.MESSAGE_TOO_LARGE)
                : null;
    }

    /** Returns null if the message is accepted. Does not repeat the checks of {@link #validateSize}. */
    @Nullable
    MessageOutcome validate(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        int index = walk.index();
        if (headers.schedule != null
                && content.appliesAtLeast(ApplyVersion.FORMAT_7)
                && !HeaderBlock.isTerminated(walk.headers())) {
            return refused(index, JetStreamApiError.SCHEDULE_PATTERN_INVALID);
        }
        MessageOutcome uncovered = validateChain(walk, subject);
        if (uncovered != null) {
            return uncovered;
        }
        boolean lacksIncrement = config.features().allowCounter() && headers.counter == null;
        if (headers.counter != null || lacksIncrement && !content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            Rejected refusal = validateCounter(walk, subject, headers);
            if (refusal != null) {
                return new MessageOutcome.NotStored(index, refusal);
            }
        }
        if (walk.headerSize() > 0) {
            MessageOutcome outcome = validateHeaders(walk, subject, headers);
            if (outcome != null) {
                return outcome;
            }
        }
        if (lacksIncrement) {
            return refused(index, JetStreamApiError.COUNTER_INCREMENT_MISSING);
        }
        if (!subject.wanted) {
            return null;
        }
        if (headers.ttl != null && !MessageTtl.isValid(headers.ttl)) {
            return refused(index, JetStreamApiError.MESSAGE_TTL_INVALID);
        }
        return validateLimits(walk, subject, headers);
    }

    /** Returns null if a copied message fits within the limits and, in a counter stream, is a valid increment. */
    @Nullable
    MessageOutcome validateCopy(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        MessageOutcome outcome = validateSize(walk);
        if (outcome == null) {
            outcome = validateChain(walk, subject);
        }
        if (outcome == null && Counters.keepsSources(content)) {
            outcome = validateSourcedCounter(walk, subject, headers);
        }
        return outcome != null || !subject.wanted ? outcome : validateLimits(walk, subject, headers);
    }

    private @Nullable MessageOutcome validateChain(MessageBlock.Walk walk, Touched subject) {
        return content.chainHead == null || ChainLink.canCover(subject.subject)
                ? null
                : new MessageOutcome.NotStored(
                        walk.index(),
                        JetStreamApiError.STREAM_INVALID_CONFIG.with(
                                "a tamper-evident stream takes only subjects in UTF-8"));
    }

    private @Nullable MessageOutcome validateSourcedCounter(
            MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        if (headers.counter == null) {
            return refused(walk.index(), JetStreamApiError.COUNTER_INCREMENT_MISSING);
        }
        if (Counters.increment(content, headers.counter) == null) {
            return refused(walk.index(), JetStreamApiError.COUNTER_INCREMENT_INVALID);
        }
        if (Counters.sum(content, walk.payload()) == null || Counters.value(content, reads, subject) == null) {
            return refused(walk.index(), JetStreamApiError.COUNTER_BROKEN);
        }
        return walk.headerSize() + subject.counterSources.length() > MAX_HEADER_BYTES
                ? refused(walk.index(), JetStreamApiError.HEADERS_TOO_LARGE)
                : null;
    }

    private @Nullable MessageOutcome validateLimits(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        if (config.limits().discard() != Discard.NEW
                || content.isRemoving && !content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            return null;
        }
        int headerSize = content.chainHead == null || config.isBeingRestored()
                ? walk.headerSize()
                : ChainLink.sizeWith(walk.headerSize());
        long size = Limits.messageBytes(config.storage(), subject.subject.size(), headerSize, walk.payloadSize());
        long onSubject = subject.count();
        if (config.limits().discardNewPerSubject()) {
            onSubject = headers.rollup != null ? 0 : overlay.countForLimit(subject);
        }
        Rejected refusal = content.isRemoving
                ? Limits.subjectRefusal(config.limits(), onSubject)
                : Limits.refusal(
                        config, overlay.messages(), overlay.bytes(), onSubject, size, () -> oldestBytes(subject));
        return refusal == null ? null : new MessageOutcome.NotStored(walk.index(), refusal);
    }

    private long oldestBytes(Touched subject) {
        SubjectSummary summary = subject.written;
        if (summary == null) {
            return Objects.requireNonNull(subject.firstAdded()).size();
        }
        Location first = summary.first;
        if (first != null && first.size() != SubjectSummary.UNKNOWN_SIZE) {
            return first.size();
        }
        long sequence =
                SubjectIndex.next(reads, content.stream, content.totals, subject.subject, summary, summary.firstBound);
        BlockInfo info = Objects.requireNonNull(content.blocks.holding(reads, sequence));
        MessageBlock.Walk walk = content.blocks.walkTo(reads, info, sequence);
        return Limits.messageBytes(config.storage(), walk.subjectSize(), walk.headerSize(), walk.payloadSize());
    }

    private @Nullable MessageOutcome validateHeaders(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        int index = walk.index();
        if (walk.headerSize() > MAX_HEADER_BYTES - (content.chainHead == null ? 0 : ChainLink.SIZE)) {
            return refused(index, JetStreamApiError.HEADERS_TOO_LARGE);
        }
        if (headers == PublishHeaders.NONE) {
            return null;
        }
        if (headers.expectedStream != null && !headers.expectedStream.equals(config.name())) {
            return refused(index, JetStreamApiError.EXPECTED_STREAM_MISMATCH);
        }
        if (headers.ttl != null && !config.permissions().allowMessageTtl() && MessageTtl.isValid(headers.ttl)) {
            return refused(index, JetStreamApiError.MESSAGE_TTL_DISABLED);
        }
        long before = duplicateOf(headers);
        if (before > 0) {
            return new MessageOutcome.Duplicate(index, before);
        }
        Rejected rejected = validateExpectations(subject, headers);
        return rejected == null ? null : new MessageOutcome.NotStored(index, rejected);
    }

    boolean isDuplicate(PublishHeaders headers) {
        return duplicateOf(headers) > 0;
    }

    /** The sequence of the message with the same ID; 0 if there is none. */
    private long duplicateOf(PublishHeaders headers) {
        return headers.messageId != null && config.duplicateWindowNanos() > 0
                ? overlay.find(Bytes.utf8(headers.messageId), position.timeNanos())
                : 0;
    }

    private @Nullable Rejected validateCounter(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        if (!config.features().allowCounter()) {
            return JetStreamApiError.MESSAGE_COUNTERS_DISABLED.rejected();
        }
        if (headers.counter == null) {
            return JetStreamApiError.COUNTER_INCREMENT_MISSING.rejected();
        }
        if (walk.payloadSize() > 0) {
            return JetStreamApiError.COUNTER_WITH_PAYLOAD.rejected();
        }
        boolean hasOthers = headers.rollup != null
                || headers.expectedStream != null
                || headers.expectedLastMessageId != null
                || headers.expectedLastSequence != null
                || headers.expectedLastSubjectSequence != null
                || headers.expectedLastSubjectSequenceSubject != null;
        if (hasOthers || Counters.increment(content, headers.counter) == null) {
            return JetStreamApiError.COUNTER_INCREMENT_INVALID.rejected();
        }
        return Counters.value(content, reads, subject) == null ? JetStreamApiError.COUNTER_BROKEN.rejected() : null;
    }

    private @Nullable Rejected validateExpectations(Touched subject, PublishHeaders headers) {
        if (headers.streamSource != null) {
            return JetStreamApiError.STREAM_SOURCE_NOT_ALLOWED.rejected();
        }
        if (scope == Scope.BATCH) {
            Rejected refusal = validateInBatch(subject, headers);
            if (refusal != null) {
                return refusal;
            }
        }
        if (headers.expectedLastSubjectSequence != null) {
            long actual = expectedSubjectsLast(subject, headers.expectedLastSubjectSequenceSubject);
            if (actual < 0) {
                return JetStreamApiError.STORE_FAILED.with(
                        "Nats-Expected-Last-Subject-Sequence-Subject needs a search of more than "
                                + MAX_SEARCHED_SUBJECTS
                                + " subjects, with the messages that came with this one: name more tokens before the first wildcard");
            }
            if (!isSequence(headers.expectedLastSubjectSequence, actual)) {
                return JetStreamApiError.WRONG_LAST_SEQUENCE.with(Long.toString(actual));
            }
        } else if (headers.expectedLastSubjectSequenceSubject != null) {
            return JetStreamApiError.MISSING_EXPECTED_SUBJECT_SEQUENCE.rejected();
        }
        if (headers.expectedLastSequence != null && !isSequence(headers.expectedLastSequence, overlay.lastSequence())) {
            return JetStreamApiError.WRONG_LAST_SEQUENCE.with(Long.toString(overlay.lastSequence()));
        }
        if (headers.schedule != null || headers.scheduler != null || headers.scheduleNext != null) {
            Rejected refusal = Schedules.validate(content, reads, position.timeNanos(), subject.subject, headers);
            if (refusal != null) {
                return refusal;
            }
        }
        if (headers.expectedLastMessageId != null) {
            String actual = overlay.lastMessageId().utf8();
            if (!headers.expectedLastMessageId.equals(actual)) {
                return JetStreamApiError.WRONG_LAST_MESSAGE_ID.with(actual);
            }
        }
        return headers.rollup == null ? null : validateRollup(headers.rollup);
    }

    private @Nullable Rejected validateInBatch(Touched subject, PublishHeaders headers) {
        if (headers.expectedLastMessageId != null) {
            return JetStreamApiError.BATCH_UNSUPPORTED_HEADER.with("Nats-Expected-Last-Msg-Id");
        }
        boolean isFirst = overlay.lastSequence() == content.totals.lastSequence;
        if (!isFirst
                && headers.expectedLastSequence != null
                && isSequence(headers.expectedLastSequence, overlay.lastSequence())) {
            return JetStreamApiError.WRONG_LAST_SEQUENCE_IN_FLIGHT.rejected();
        }
        if (subject.isAdded() && headers.expectedLastSubjectSequence != null) {
            return JetStreamApiError.WRONG_LAST_SEQUENCE_IN_FLIGHT.rejected();
        }
        if (!isFirst && Text.equalsIgnoreCase(headers.rollup, "all")) {
            return JetStreamApiError.ROLLUP_FAILED.with("batch rollup all invalid");
        }
        return subject.isAdded() && Text.equalsIgnoreCase(headers.rollup, "sub")
                ? JetStreamApiError.ROLLUP_FAILED.with("batch rollup sub invalid")
                : null;
    }

    static boolean permitsRollups(StreamConfig config) {
        return config.permissions().allowRollup() && !config.permissions().denyPurge();
    }

    private @Nullable Rejected validateRollup(String rollup) {
        if (!permitsRollups(config)) {
            return JetStreamApiError.ROLLUP_FAILED.with("rollup not permitted");
        }
        String value = Text.toLowerCase(rollup);
        return value.equals("sub") || value.equals("all")
                ? null
                : JetStreamApiError.ROLLUP_FAILED.with("rollup value invalid: \"" + rollup + "\"");
    }

    /** The last sequence on the subject that the expectation refers to; negative if the search would take too long. */
    private long expectedSubjectsLast(Touched own, @Nullable String other) {
        if (other == null) {
            return own.lastSequence();
        }
        if (!Subject.isValid(other)) {
            return 0;
        }
        SubjectFilter filter = SubjectFilter.of(List.of(other));
        StreamReader stored = new StreamReader(reads, content.stream);
        StreamReader reader = content.mayHoldPendingDeletes() ? stored.hidingPendingDeletes() : stored;
        if (filter.hasWildcard() && content.subjectsToSearch < 0) {
            return -1;
        }
        reader.subjectsToSearch = content.subjectsToSearch;
        long last = reader.lastSequence(filter, content.totals.lastSequence);
        if (filter.hasWildcard()) {
            content.subjectsToSearch = reader.subjectsToSearch - 1;
            if (reader.subjectsToSearch < 0) {
                return -1;
            }
        }
        for (Touched subject : overlay.touched()) {
            if (subject.isAdded() && filter.matches(subject.subject.utf8())) {
                last = Math.max(last, subject.lastSequence());
            }
        }
        return last;
    }

    private static boolean isSequence(String text, long actual) {
        try {
            return Text.parseUnsignedLong(text) == actual && !text.startsWith("+");
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static MessageOutcome refused(int index, JetStreamApiError error) {
        return new MessageOutcome.NotStored(index, error.rejected());
    }
}
