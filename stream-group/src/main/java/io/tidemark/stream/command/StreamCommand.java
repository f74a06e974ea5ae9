package io.tidemark.stream.command;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/**
 * A change to one stream, as stored in the Raft log.
 *
 * <p>A command carries all non-deterministic inputs (time, IDs, inboxes), so apply needs no outside information.
 */
public sealed interface StreamCommand {
    Kind kind();

    /** Each kind has its own field in the log entry, see {@code EntryRecord} in the proto file. */
    enum Kind {
        FRAME,
        RECORD_PROGRESS,
        CONFIGURE,
        PUT_CONSUMER,
        REMOVE_CONSUMER,
        REMOVE_EXPIRED,
        FREE,
        MARK_INACTIVE,
        PLACE,
        RESET_CONSUMER,
        TAKE,
        DROP,
        LEAVE,
        RECEIVE,
        HANDED_ON,
        CLOSE_IF_UNUSED
    }

    /**
     * A proposer's next numbered operation. Frame 1 opens the proposer.
     *
     * @param number consecutive, starting at 1
     * @param window the maximum number of frames in flight; this many outcomes are stored
     * @param openUntilNanos the log time until which apply may open this proposer, and after which apply may close it
     */
    record Frame(ProposerId proposer, long number, int window, long openUntilNanos, FrameOperation operation)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.FRAME;
        }

        /** A copy with the same number and another operation. */
        public Frame with(FrameOperation other) {
            return new Frame(proposer, number, window, openUntilNanos, other);
        }
    }

    /**
     * Records clients' acks, then the deliveries that the leader is about to send. Apply validates both against the
     * state left by earlier entries.
     *
     * @param validatedIndependently whether each delivery is validated independently. False in older log entries, in which a
     *     refused delivery also refused all later ones
     */
    record RecordProgress(List<ConsumerProgress> consumers, boolean validatedIndependently) implements StreamCommand {
        public RecordProgress {
            consumers = List.copyOf(consumers);
        }

        public RecordProgress(List<ConsumerProgress> consumers) {
            this(consumers, true);
        }

        @Override
        public Kind kind() {
            return Kind.RECORD_PROGRESS;
        }
    }

    /** Set the stream's config. Refused if {@code metaRevision} is older than the highest seen. */
    record Configure(String streamId, StreamConfig config, long createdAtNanos, long metaRevision)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.CONFIGURE;
        }
    }

    /** Create or update a consumer. Creation fixes the start sequence. */
    record PutConsumer(String consumerId, ConsumerConfig config, long createdAtNanos, long metaRevision)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.PUT_CONSUMER;
        }
    }

    /** Remove a consumer and its ack state. Does nothing if the ID is unknown. */
    record RemoveConsumer(String consumerId, long metaRevision) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_CONSUMER;
        }
    }

    /**
     * Remove the messages stored at or before {@code cutoffNanos} (since the epoch). Proposed by the leader's timer.
     */
    record RemoveExpired(long cutoffNanos) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_EXPIRED;
        }
    }

    /**
     * Run one maintenance step: process up to {@code limit} messages that are due by log time, reclaim the space of as
     * many removed messages, and close expired proposers.
     *
     * @param zones the time zones that due schedules are waiting for; the entry carries their offsets
     */
    record Maintain(int limit, List<String> zones, long roomBytes) implements StreamCommand {
        public Maintain {
            zones = List.copyOf(zones);
        }

        /** Without a size limit on the messages that schedules publish. */
        public Maintain(int limit, List<String> zones) {
            this(limit, zones, Long.MAX_VALUE);
        }

        public Maintain(int limit) {
            this(limit, List.of());
        }

        @Override
        public Kind kind() {
            return Kind.FREE;
        }
    }

    /**
     * Store messages from another stream or a backup with their original sequences and timestamps. Publish validation
     * is skipped and no other component is consulted, but the stream's limits and per-message TTLs apply. Messages at
     * or below the stream's last sequence are skipped, so repeated or overlapping commands are safe.
     *
     * @param messages with their timestamps, see {@link MessageBlock.Builder#at}; without timestamps, the log time is
     *     used
     * @param places one sequence per message, ascending; gaps are deleted messages
     * @param lastSequence the stream continues after this sequence, even if no message is placed there; 0 to continue
     *     after the last message
     * @param heedsLimits whether a full stream stores only the messages that fit and refuses the rest. False for
     *     backups and in older log entries
     */
    record AppendAtSequences(MessageBlock messages, List<SequenceRange> places, long lastSequence, boolean heedsLimits)
            implements StreamCommand {
        public AppendAtSequences {
            places = List.copyOf(places);
        }

        /** Stores the messages even if the stream is full. */
        public AppendAtSequences(MessageBlock messages, List<SequenceRange> places, long lastSequence) {
            this(messages, places, lastSequence, false);
        }

        @Override
        public Kind kind() {
            return Kind.PLACE;
        }
    }

    /**
     * Mark a consumer that had no client for its inactivity threshold. Any later {@code PutConsumer} clears the mark.
     */
    record MarkInactive(String consumerId) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.MARK_INACTIVE;
        }
    }

    /**
     * Restart a consumer at another stream sequence, with nothing pending. Propose this only while none of the
     * consumer's deliveries is in flight to the log, because those were chosen from the old position.
     *
     * @param nextSequence 0 for the sequence after the ack floor
     * @param consumerSequence the last consumer sequence that counts as used; 0 to restart the numbering
     */
    record ResetConsumer(String consumerId, long nextSequence, long consumerSequence) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.RESET_CONSUMER;
        }
    }

    /**
     * Store messages read from a source. Applied exactly once: does nothing unless the stored source position equals
     * {@code previous}.
     *
     * @param source the source's key, see {@link io.tidemark.stream.model.config.StreamSource#key}
     * @param previous the source position recorded in this stream's log before this command; 0 if nothing was read
     * @param lastSequence the source position after these messages
     * @param origin distinguishes the source stream from earlier streams of the same name; empty in older logs
     * @param heedsLimits whether a full stream stores only the messages that fit, refuses the rest, and advances the
     *     source position only that far. False in older log entries
     */
    record AppendSourced(
            String source, long previous, MessageBlock messages, long lastSequence, String origin, boolean heedsLimits)
            implements StreamCommand {
        /** Stores the messages even if the stream is full. */
        public AppendSourced(String source, long previous, MessageBlock messages, long lastSequence, String origin) {
            this(source, previous, messages, lastSequence, origin, false);
        }

        @Override
        public Kind kind() {
            return Kind.TAKE;
        }
    }

    /**
     * Store dead letters from another stream's consumers. Each is stored once: numbers up to the last one received from
     * the sender are skipped.
     *
     * @param sender the other stream's ID
     * @param numbers the numbers that the sender assigned to the messages, ascending
     */
    record ReceiveDeadLetters(String sender, List<SequenceRange> numbers, MessageBlock messages)
            implements StreamCommand {
        public ReceiveDeadLetters {
            numbers = List.copyOf(numbers);
        }

        @Override
        public Kind kind() {
            return Kind.RECEIVE;
        }
    }

    /**
     * Remove the queued dead letters up to a number, which the target stream has stored.
     *
     * @param isRefused if true, the target refused the dead letter with that number, which moves to the end of the
     *     queue instead
     */
    record DeadLettersForwarded(String target, long lastNumber, boolean isRefused) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.HANDED_ON;
        }
    }

    /**
     * Close a stream that is empty and has no consumers, so that it can be deleted without losing a message. A closed
     * stream refuses all messages with {@link #CLOSED}, for good. Only for feature level 8 and later.
     *
     * @param lastSequence the stream's last sequence when it was first seen unused; it stays open if that has changed
     */
    record CloseIfUnused(long lastSequence) implements StreamCommand {
        public static final Rejected CLOSED = JetStreamApiError.STREAM_NOT_FOUND.with("closed");

        @Override
        public Kind kind() {
            return Kind.CLOSE_IF_UNUSED;
        }
    }

    /**
     * Move the stream to a dedicated group, which starts from the stream's state at this entry. The state in this group
     * is frozen, and later requests must go to the new group.
     */
    record Leave() implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.LEAVE;
        }
    }

    /**
     * Delete all of the stream's state from this group.
     *
     * @param metaRevision the revision of the meta image that removed the stream; a command with an older revision
     *     cannot recreate the stream
     */
    record Drop(long metaRevision) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.DROP;
        }
    }
}
