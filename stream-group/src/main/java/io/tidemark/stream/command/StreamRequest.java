package io.tidemark.stream.command;

import io.tidemark.storage.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a gateway asks a stream's leader, here or on another node. */
public sealed interface StreamRequest {
    /** The stream's short number. */
    int stream();

    /** Propose a frame. Answered by {@link StreamResponse.Replied}. */
    record Submit(int stream, StreamCommand.Frame frame) implements StreamRequest {}

    /**
     * Propose a command that changes nothing when it comes again: whoever asks repeats it where the outcome isn't known.
     * Answered by {@link StreamResponse.Replied}.
     */
    record Propose(int stream, StreamCommand command) implements StreamRequest {}

    /**
     * Acks of one consumer, in order of arrival. Those that ask for an answer get it through the outbox; {@link
     * StreamResponse.Accepted} follows.
     */
    record Acks(int stream, String consumer, List<Ack> acks) implements StreamRequest {
        public Acks {
            acks = List.copyOf(acks);
        }

        /** The plain acks whose clients wait, and would send them again themselves; null where there are none. */
        public @Nullable Acks repeatable() {
            List<Ack> harmless = acks.stream()
                    .filter(ack -> ack.kind() == Ack.AckKind.ACK && !ack.reply().isEmpty())
                    .toList();
            return harmless.isEmpty() ? null : new Acks(stream, consumer, harmless);
        }
    }

    /**
     * A pull request. Answered by {@link StreamResponse.Accepted} or {@link StreamResponse.Leasable}; messages and statuses go to
     * {@code reply}.
     */
    record Pull(int stream, String consumer, String reply, PullSpec spec) implements StreamRequest {}

    /**
     * A node wants to serve a consumer from its own replica for a moment. Answered by {@link StreamResponse.Leased}, or by {@link
     * StreamResponse.Accepted} where the leader keeps it.
     */
    record Borrow(int stream, String consumer, String node) implements StreamRequest {}

    /**
     * The end of a loan.
     *
     * @param delivered how many messages the borrower has given out
     * @param last the stream's sequence of the last of them; 0 where there is none
     */
    record GiveBack(int stream, String consumer, long lease, long delivered, long last) implements StreamRequest {}

    /**
     * The client's answer to a flow control request of a push consumer.
     *
     * @param lastStream up to which message of the stream it has got all, where it says so; else 0
     * @param lastConsumer which delivery that was
     */
    record FlowControl(int stream, String consumer, String replySubject, long lastStream, long lastConsumer)
            implements StreamRequest {}

    /**
     * The stream's state, linearizable, after the stream has applied {@code atLeastRevision} of the meta group. Answered by
     * {@link StreamResponse.StreamStatus}.
     *
     * @param subjectsFilter null: no subjects wanted
     */
    record DescribeStream(
            int stream,
            long atLeastRevision,
            boolean deletedDetails,
            @Nullable String subjectsFilter,
            int subjectsOffset)
            implements StreamRequest {}

    /** Consumers' states; empty names mean all. Answered by {@link StreamResponse.ConsumerStatuses}. */
    record DescribeConsumers(int stream, long atLeastRevision, List<String> names) implements StreamRequest {
        public DescribeConsumers {
            names = List.copyOf(names);
        }
    }

    /** Read messages, linearizable. Answered by {@link StreamResponse.Messages}. */
    record ReadMessages(int stream, MessageSelector selector) implements StreamRequest {}

    /** What a client said of a delivery. {@code reply} is where the confirmation goes, empty for none. */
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
            /** A payload that means nothing: only answered. */
            OTHER
        }
    }

    /**
     * A pull request's body.
     *
     * @param batch 0 where the body had none: one message
     * @param expiresNanos 0 means never
     * @param maxBytes 0 means unlimited
     * @param idleHeartbeatNanos 0 means none
     * @param malformed the text for {@code 400 Bad Request - …}; empty where the body was fine
     */
    record PullSpec(
            int batch,
            long expiresNanos,
            boolean noWait,
            int maxBytes,
            long idleHeartbeatNanos,
            Claim claim,
            String malformed) {
        /** The same for another number of messages. */
        public PullSpec of(int messages) {
            return new PullSpec(messages, expiresNanos, noWait, maxBytes, idleHeartbeatNanos, claim, malformed);
        }
    }

    /**
     * What decides between pulls of a consumer with a priority policy.
     *
     * @param group empty where none was named
     * @param priority from 0, the highest, to 9
     * @param minPending it is to be served only where so many messages are pending; 0: no such condition
     * @param minAckPending the same of unacked ones
     * @param pinId under which its client was pinned; empty where it wasn't
     * @param isPlain the body was no JSON, and could name no group
     */
    record Claim(String group, int priority, long minPending, long minAckPending, String pinId, boolean isPlain) {
        public static final Claim NONE = new Claim("", 0, 0, 0, "", false);
        public static final Claim PLAIN = new Claim("", 0, 0, 0, "", true);

        public boolean hasMinimums() {
            return minPending != 0 || minAckPending != 0;
        }

        /** Whether its conditions are met. */
        public boolean isMet(long pending, long ackPending) {
            return !hasMinimums()
                    || minPending != 0 && minPending <= pending
                    || minAckPending != 0 && minAckPending <= ackPending;
        }
    }

    /** End the pin of a consumer's client, whoever that is. Answered by {@link StreamResponse.Accepted}. */
    record Unpin(int stream, String consumer, String group) implements StreamRequest {}

    /** Which messages to read: exactly one way is set by the {@code kind}. */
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

        /** The same on other subjects. */
        public MessageSelector on(List<String> others) {
            return new MessageSelector(kind, sequence, timeNanos, others, batch, maxBytes, upToSequence, upToTimeNanos);
        }

        /** The ways to select. */
        public enum Kind {
            /** The message at {@code sequence}. */
            AT,
            /** The last one on {@code subjects[0]}, which may hold wildcards. */
            LAST,
            /** From {@code sequence} on, those on {@code subjects[0]} (empty list: all), {@code batch} of them. */
            NEXT,
            /** As NEXT, from {@code timeNanos} on. */
            SINCE,
            /** The last one of each subject that passes {@code subjects}. */
            LAST_OF_EACH,
            /** As NEXT; where nothing is there, the answer comes with the next message, or after a second without one. */
            AWAITED
        }
    }

    default Bytes encode() {
        return StreamCodec.encode(this);
    }
}
