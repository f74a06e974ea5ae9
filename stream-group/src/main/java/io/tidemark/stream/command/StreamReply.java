package io.tidemark.stream.command;

import io.tidemark.stream.model.Rejected;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a command answers. */
public sealed interface StreamReply {
    /** Done; nothing more to say. */
    record Done() implements StreamReply {}

    /** An expected no. */
    record Refused(Rejected reason) implements StreamReply {}

    /** The frame was applied, now or before. */
    record FrameApplied(long number, FrameOutcome outcome) implements StreamReply {}

    /** The frame isn't the next one: go back to {@code expectedNumber}. */
    record FrameGap(long expectedNumber) implements StreamReply {}

    /**
     * The proposer isn't open (any more): what it sent before has an unknown outcome.
     *
     * @param logTimeNanos the log's time: the next one must be allowed to open until later than that
     */
    record UnknownProposer(long logTimeNanos) implements StreamReply {}

    /** This stream isn't in this group. */
    record UnknownStream() implements StreamReply {}

    /** This stream has left the group: another one has it. */
    record Left() implements StreamReply {}

    /** One answer per consumer named, in the same order. */
    record Progressed(List<ConsumerOutcome> consumers) implements StreamReply {
        public Progressed {
            consumers = List.copyOf(consumers);
        }
    }

    /** What became of a frame. Kept for repetitions. */
    sealed interface FrameOutcome {
        /**
         * The messages got consecutive sequences from {@code firstSequence} on, in order, but for the exceptions: behind a
         * {@link Exceptional.Committed} batch they go on after its last.
         *
         * @param firstSequence of the first accepted message; 0 where none was
         * @param exceptions sorted by index
         */
        record Appended(long firstSequence, int accepted, List<Exceptional> exceptions) implements FrameOutcome {
            public Appended {
                exceptions = List.copyOf(exceptions);
            }
        }

        /** @param rest what is still to be removed: submit it next; null where that was all */
        record Purged(long count, FrameOperation.@Nullable Purge rest) implements FrameOutcome {
            public Purged(long count) {
                this(count, null);
            }
        }

        record Deleted() implements FrameOutcome {}

        /** The consumer begins anew at this sequence. */
        record ConsumerReset(long sequence) implements FrameOutcome {}

        /** The whole operation was refused. */
        record Declined(Rejected reason) implements FrameOutcome {}
    }

    /** A message of a frame that was treated otherwise than the rest; {@code index} is 0-based within the frame. */
    sealed interface Exceptional {
        int index();

        /** Whether the stream is left without the message. */
        default boolean isRefusal() {
            return this instanceof NotStored || this instanceof NotMine;
        }

        /** Stored before under the same id. */
        record Duplicate(int index, long sequence) implements Exceptional {}

        /** A counter's increment: stored under the next sequence, like others; {@code value} is the new sum. */
        record Counted(int index, String value) implements Exceptional {}

        /** Kept until its batch is complete. */
        record Staged(int index) implements Exceptional {}

        /** Completed a batch: {@code count} messages were stored, the last one under {@code lastSequence}. */
        record Committed(int index, String batchId, int count, long lastSequence) implements Exceptional {}

        record NotStored(int index, Rejected reason) implements Exceptional {}

        /** The subject isn't the stream's (any more): the gateway routes it again. */
        record NotMine(int index) implements Exceptional {}
    }

    /**
     * What became of a consumer's progress.
     *
     * @param known false where the consumer isn't there (any more): nothing was recorded
     * @param recorded which deliveries were recorded and may leave, in order of the command's list. One whose message went
     *     before it in the log counts as recorded, and nothing of it is pending
     */
    record ConsumerOutcome(boolean known, List<Boolean> recorded) {
        public ConsumerOutcome {
            recorded = List.copyOf(recorded);
        }
    }
}
