package io.tidemark.stream.command;

import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/** The operation in a numbered frame. Frames carry all operations that are not idempotent. */
public sealed interface FrameOperation {
    /**
     * Append messages, in order.
     *
     * @param knowsFeatures false in older log entries, for which messages with TTL or batch headers were refused
     * @param tooMany the number of trailing messages that exceed the account's storage limit
     * @param chains each message's chain number, {@link #UNCHAINED} or {@link #BROKEN}. Once a message is refused, no
     *     later message of its chain is stored. Empty if the frame has no chain
     */
    record Append(MessageBlock block, boolean knowsFeatures, int tooMany, List<Integer> chains)
            implements FrameOperation {
        public static final int UNCHAINED = 0;
        /** Marks a message whose chain had a refusal in an earlier frame. */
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

        /** A copy in which only the first {@code count} messages fit within the account's storage limit. */
        public Append upTo(int count) {
            return new Append(block, knowsFeatures, block.count() - count, chains);
        }
    }

    /**
     * Purge messages. Both numbers are unsigned.
     *
     * @param filter empty means all subjects
     * @param beforeSequence exclusive; 0 means no bound
     * @param keep the number of newest messages below the bound to keep; 0 means none
     * @param inSteps if true, each entry removes one part and replies with the remainder, which the requester submits
     *     next; otherwise the stream continues the purge itself
     * @param fromSubject the subject to resume at; earlier subjects are done
     */
    record Purge(String filter, long beforeSequence, long keep, boolean inSteps, String fromSubject)
            implements FrameOperation {
        public Purge(String filter, long beforeSequence, long keep) {
            this(filter, beforeSequence, keep, false, "");
        }

        /** A purge whose requester submits each remainder until none is left. */
        public static Purge inSteps(String filter, long beforeSequence, long keep) {
            return new Purge(filter, beforeSequence, keep, true, "");
        }
    }

    /**
     * Reset a consumer.
     *
     * @param sequence the first sequence to deliver; 0 for the first unsettled message
     * @param freesSkipped whether an interest stream removes the messages that the reset makes unneeded. False in older
     *     log entries, for which the next consumer change removed them
     */
    record ResetConsumer(String consumerId, long sequence, boolean freesSkipped) implements FrameOperation {
        public ResetConsumer(String consumerId, long sequence) {
            this(consumerId, sequence, true);
        }
    }

    /** Remove one message. */
    record Delete(long sequence, Erase erase) implements FrameOperation {}

    /** A placeholder for a frame that was refused or abandoned. Carries the error for the frame's publishers. */
    record Nothing(Rejected reason) implements FrameOperation {}

    /** Whether a deleted message's bytes are overwritten. */
    enum Erase {
        OVERWRITE,
        UNLINK
    }
}
