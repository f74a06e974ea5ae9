package io.tidemark.stream.command;

import io.tidemark.stream.model.Rejected;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of applying a command. */
public sealed interface StreamReply {
    /** Success, with no further result. */
    record Done() implements StreamReply {}

    /** An expected rejection. */
    record Refused(Rejected reason) implements StreamReply {}

    /** The frame was applied, now or in an earlier attempt. */
    record FrameApplied(long number, FrameOutcome outcome) implements StreamReply {}

    /** The frame is out of order. The proposer must resend from {@code expectedNumber}. */
    record FrameGap(long expectedNumber) implements StreamReply {}

    /**
     * The proposer is not open, so the outcome of its earlier frames is unknown.
     *
     * @param logTimeNanos the log time; the next proposer's {@code openUntilNanos} must be later than this
     */
    record UnknownProposer(long logTimeNanos) implements StreamReply {}

    /** This stream isn't in this group. */
    record UnknownStream() implements StreamReply {}

    /** The stream has moved to another group. */
    record Left() implements StreamReply {}

    /** One answer per consumer named, in the same order. */
    record Progressed(List<ConsumerOutcome> consumers) implements StreamReply {
        public Progressed {
            consumers = List.copyOf(consumers);
        }
    }

    /** The outcome of a frame. Stored to answer retries. */
    sealed interface FrameOutcome {
        /**
         * The messages received consecutive sequences starting at {@code firstSequence}, apart from the exceptions.
         * After a {@link MessageOutcome.Committed} batch, the sequences continue from the batch's last one.
         *
         * @param firstSequence the sequence of the first accepted message; 0 if none was accepted
         * @param exceptions sorted by index
         */
        record Appended(long firstSequence, int accepted, List<MessageOutcome> exceptions) implements FrameOutcome {
            public Appended {
                exceptions = List.copyOf(exceptions);
            }
        }

        /** @param rest the remainder of the purge, to be submitted next; null if the purge is complete */
        record Purged(long count, FrameOperation.@Nullable Purge rest) implements FrameOutcome {
            public Purged(long count) {
                this(count, null);
            }
        }

        record Deleted() implements FrameOutcome {}

        /** The consumer restarts at this sequence. */
        record ConsumerReset(long sequence) implements FrameOutcome {}

        /** The whole operation was refused. */
        record Declined(Rejected reason) implements FrameOutcome {}
    }

    /** The outcome of a message that was not simply appended. {@code index} is 0-based within the frame. */
    sealed interface MessageOutcome {
        int index();

        /** Whether the stream refused the message. */
        default boolean isRefusal() {
            return this instanceof NotStored || this instanceof NotMine;
        }

        /** A message with the same ID was already stored. */
        record Duplicate(int index, long sequence) implements MessageOutcome {}

        /** A counter increment, stored under the next sequence like any message. {@code value} is the new total. */
        record Counted(int index, String value) implements MessageOutcome {}

        /** Staged until the message's atomic batch is committed. */
        record Staged(int index) implements MessageOutcome {}

        /** Completed a batch: {@code count} messages were stored, the last one under {@code lastSequence}. */
        record Committed(int index, String batchId, int count, long lastSequence) implements MessageOutcome {}

        record NotStored(int index, Rejected reason) implements MessageOutcome {}

        /** The subject does not belong to the stream, so the gateway routes the message again. */
        record NotMine(int index) implements MessageOutcome {}
    }

    /**
     * The outcome of one consumer's progress.
     *
     * @param known false if the consumer does not exist, in which case nothing was recorded
     * @param recorded for each delivery in the command, whether it was recorded and may be sent. A delivery whose
     *     message an earlier entry removed counts as recorded but is not pending
     */
    record ConsumerOutcome(boolean known, List<Boolean> recorded) {
        public ConsumerOutcome {
            recorded = List.copyOf(recorded);
        }
    }
}
