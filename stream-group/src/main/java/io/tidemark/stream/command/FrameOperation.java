package io.tidemark.stream.command;

import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/** What a numbered frame carries: everything that a repetition would harm. */
public sealed interface FrameOperation {
    /**
     * Append messages, in order.
     *
     * @param knowsFeatures false in entries of older logs, whose messages with times to live and batches were refused
     * @param tooMany for how many of the last ones the stream's account has no room
     * @param chains for each message the number of its chain, {@link #UNCHAINED} or {@link #BROKEN}: behind a message that is
     *     refused, none of its chain is stored. Empty where the frame has no chain
     */
    record Append(MessageBlock block, boolean knowsFeatures, int tooMany, List<Integer> chains)
            implements FrameOperation {
        public static final int UNCHAINED = 0;
        /** A chain of which an earlier frame had a message that was refused. */
        public static final int BROKEN = -1;

        public Append {
            chains = List.copyOf(chains);
        }

        public Append(MessageBlock block, boolean knowsFeatures, int tooMany) {
            this(block, knowsFeatures, tooMany, List.of());
        }

        public Append(MessageBlock block) {
            this(block, true, 0);
        }

        /** The same where the account has room for the first messages only. */
        public Append upTo(int count) {
            return new Append(block, knowsFeatures, block.count() - count, chains);
        }
    }

    /**
     * Remove messages. Both numbers are unsigned.
     *
     * @param filter empty means all subjects
     * @param beforeSequence exclusive; 0 means no bound
     * @param keep how many of the newest below the bound stay; 0 means none
     * @param inSteps one entry removes a part and answers with what is left, which the asker submits next; otherwise the
     *     stream itself goes on with it
     * @param fromSubject with it the work goes on: those before it are done
     */
    record Purge(String filter, long beforeSequence, long keep, boolean inSteps, String fromSubject)
            implements FrameOperation {
        public Purge(String filter, long beforeSequence, long keep) {
            this(filter, beforeSequence, keep, false, "");
        }

        /** For one who submits what is left until there is nothing. */
        public static Purge inSteps(String filter, long beforeSequence, long keep) {
            return new Purge(filter, beforeSequence, keep, true, "");
        }
    }

    /**
     * Let a consumer begin anew.
     *
     * @param sequence of the first message that it is to get; 0: the first one that isn't settled
     * @param freesSkipped an interest stream lets go of what nobody needs any more because of that. False in entries of
     *     older logs, where it did so with the next change of its consumers
     */
    record ResetConsumer(String consumerId, long sequence, boolean freesSkipped) implements FrameOperation {
        public ResetConsumer(String consumerId, long sequence) {
            this(consumerId, sequence, true);
        }
    }

    /** Remove one message. */
    record Delete(long sequence, Erase erase) implements FrameOperation {}

    /** Nothing: holds the place of a frame that was refused or given up, and says what its publishers are told. */
    record Nothing(Rejected reason) implements FrameOperation {}

    /** What happens to a deleted message's bytes. */
    enum Erase {
        OVERWRITE,
        UNLINK
    }
}
