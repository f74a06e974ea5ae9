package io.tidemark.stream.command;

import io.tidemark.storage.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request from a gateway to a stream's leader, on the same or another node. */
public sealed interface StreamRequest {
    /** The stream's number. */
    int stream();

    /** Propose a frame. Answered by {@link StreamResponse.Replied}. */
    record Submit(int stream, StreamCommand.Frame frame) implements StreamRequest {}

    /**
     * Propose an idempotent command, which the caller may retry if the outcome is unknown. Answered by {@link
     * StreamResponse.Replied}.
     */
    record Propose(int stream, StreamCommand command) implements StreamRequest {}

    /**
     * One consumer's acks, in order of arrival. Acks with a reply subject are confirmed through the outbox. Answered by
     * {@link StreamResponse.Accepted}.
     */
    record Acks(int stream, String consumer, List<Ack> acks) implements StreamRequest {
        public Acks {
            acks = List.copyOf(acks);
        }

        /**
         * The plain acks that await a confirmation and that their clients would retry anyway; null if there are none.
         */
        public @Nullable Acks repeatable() {
            List<Ack> harmless = acks.stream()
                    .filter(ack -> ack.kind() == Ack.AckKind.ACK && !ack.reply().isEmpty())
                    .toList();
            return harmless.isEmpty() ? null : new Acks(stream, consumer, harmless);
        }
    }

    /**
     * A pull request. Answered by {@link StreamResponse.Accepted} or {@link StreamResponse.Leasable}; messages and
     * statuses go to {@code reply}.
     */
    record Pull(int stream, String consumer, String reply, PullSpec spec) implements StreamRequest {}

    /**
     * Request a short lease, so that a node can serve a consumer from its own replica. Answered by {@link
     * StreamResponse.Leased}, or by {@link StreamResponse.Accepted} if the leader keeps the consumer.
     */
    record AcquireLease(int stream, String consumer, String node) implements StreamRequest {}

    /**
     * Return a consumer lease.
     *
     * @param delivered the number of messages that the lease holder delivered
     * @param last the stream sequence of the last of them; 0 if none
     */
    record ReturnLease(int stream, String consumer, long lease, long delivered, long last) implements StreamRequest {}

    /**
     * A client's reply to a push consumer's flow control request.
     *
     * @param lastStream the stream sequence up to which the client has received all messages; 0 if not reported
     * @param lastConsumer the consumer sequence of that delivery
     */
    record FlowControl(int stream, String consumer, String replySubject, long lastStream, long lastConsumer)
            implements StreamRequest {}

    /**
     * Read the stream's state linearizably, once the stream has applied meta revision {@code atLeastRevision}. Answered
     * by {@link StreamResponse.StreamStatus}.
     *
     * @param subjectsFilter null if no per-subject counts are requested
     */
    record DescribeStream(
            int stream,
            long atLeastRevision,
            boolean deletedDetails,
            @Nullable String subjectsFilter,
            int subjectsOffset)
            implements StreamRequest {}

    /**
     * Read consumers' states; an empty {@code names} means all. Answered by {@link StreamResponse.ConsumerStatuses}.
     */
    record DescribeConsumers(int stream, long atLeastRevision, List<String> names) implements StreamRequest {
        public DescribeConsumers {
            names = List.copyOf(names);
        }
    }

    /** Read messages linearizably. Answered by {@link StreamResponse.Messages}. */
    record ReadMessages(int stream, MessageSelector selector) implements StreamRequest {}

    /** A client's ack of a delivery. {@code reply} is the subject for the confirmation; empty for none. */
    record Ack(
            AckKind kind,
            long streamSequence,
            long consumerSequence,
            int deliveredCount,
            long delayNanos,
            String reason,
            String reply,
            @Nullable PullSpec next) {
        /** The ack payload's verb. */
        public enum AckKind {
            ACK,
            NAK,
            TERMINATE,
            IN_PROGRESS,
            /** Ack, and pull again to {@code reply}. */
            NEXT,
            /** An unrecognised payload, which is only confirmed. */
            OTHER
        }
    }

    /**
     * A pull request's body.
     *
     * @param batch 0 if the body had none, which means one message
     * @param expiresNanos 0 means never
     * @param maxBytes 0 means unlimited
     * @param idleHeartbeatNanos 0 means none
     * @param malformed the text for {@code 400 Bad Request - …}; empty if the body was valid
     */
    record PullSpec(
            int batch,
            long expiresNanos,
            boolean noWait,
            int maxBytes,
            long idleHeartbeatNanos,
            PriorityFields claim,
            String malformed) {
        /** A copy with another batch size. */
        public PullSpec of(int messages) {
            return new PullSpec(messages, expiresNanos, noWait, maxBytes, idleHeartbeatNanos, claim, malformed);
        }
    }

    /**
     * The fields of a pull request that a consumer's priority policy evaluates.
     *
     * @param group empty if none was given
     * @param priority from 0, the highest, to 9
     * @param minPending serve the request only if at least this many messages are pending; 0 for no condition
     * @param minAckPending likewise for unacked messages
     * @param pinId the ID under which the client was pinned; empty if not pinned
     * @param isPlain whether the body was not JSON and so could not name a group
     */
    record PriorityFields(
            String group, int priority, long minPending, long minAckPending, String pinId, boolean isPlain) {
        public static final PriorityFields NONE = new PriorityFields("", 0, 0, 0, "", false);
        public static final PriorityFields PLAIN = new PriorityFields("", 0, 0, 0, "", true);

        public boolean hasMinimums() {
            return minPending != 0 || minAckPending != 0;
        }

        /** Whether no minimum is set or at least one is met. */
        public boolean isMet(long pending, long ackPending) {
            return !hasMinimums()
                    || minPending != 0 && minPending <= pending
                    || minAckPending != 0 && minAckPending <= ackPending;
        }
    }

    /** Unpin the client that a consumer is currently pinned to. Answered by {@link StreamResponse.Accepted}. */
    record Unpin(int stream, String consumer, String group) implements StreamRequest {}

    /** Selects the messages to read. {@code kind} determines which other fields are used. */
    record MessageSelector(
            Kind kind,
            long sequence,
            long timeNanos,
            List<String> subjects,
            int batch,
            long maxBytes,
            long upToSequence,
            long upToTimeNanos) {
        public MessageSelector {
            subjects = List.copyOf(subjects);
        }

        /** A copy with other subjects. */
        public MessageSelector on(List<String> others) {
            return new MessageSelector(kind, sequence, timeNanos, others, batch, maxBytes, upToSequence, upToTimeNanos);
        }

        /** The selection modes. */
        public enum Kind {
            /** The message at {@code sequence}. */
            AT,
            /** The last message on {@code subjects[0]}, which may contain wildcards. */
            LAST,
            /**
             * Up to {@code batch} messages on {@code subjects[0]} (all subjects if empty), starting at {@code
             * sequence}.
             */
            NEXT,
            /** Like NEXT, starting at {@code timeNanos}. */
            SINCE,
            /** The last message of each subject that matches {@code subjects}. */
            LAST_OF_EACH,
            /** Like NEXT, but if no message is available, waits up to one second for the next one. */
            AWAITED
        }
    }

    default Bytes encode() {
        return StreamCodec.encode(this);
    }
}
