package io.tidemark.stream.command;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a stream's leader answers a gateway. */
public sealed interface StreamResponse {
    /** A frame's reply. */
    record Replied(StreamReply reply) implements StreamResponse {}

    /** Taken; what follows goes through the outbox. */
    record Accepted() implements StreamResponse {}

    /** A pull was taken, and its consumer can be borrowed. */
    record Leasable() implements StreamResponse {}

    /**
     * A consumer that its leader doesn't serve until it is given back. All that the leader has delivered has reached the borrower.
     *
     * @param lease names it when it is given back
     * @param consumerSequence of the last delivery
     * @param from the stream's sequence at which to go on
     * @param last the stream's last sequence
     * @param pending how many messages between these two pass the consumer's filter
     * @param gone how many of the stream's sequences have no message: a replica with fewer has yet to apply a removal
     */
    record Leased(
            long lease,
            String account,
            String streamName,
            ConsumerConfig config,
            long consumerSequence,
            long from,
            long last,
            long pending,
            long gone)
            implements StreamResponse {}

    record Refused(Rejected reason) implements StreamResponse {}

    /** A temporary refusal. {@code leader} is the node to ask instead, where known. */
    record NotNow(
            UnavailableException.Reason reason,
            String detail,
            @Nullable PeerId leader) implements StreamResponse {}

    /**
     * A stream.
     *
     * @param subjects message counts by subject, sorted; empty unless asked for
     * @param subjectsTotal how many subjects pass the filter
     * @param group members and leader; for display
     */
    record StreamStatus(
            StreamConfig config,
            long createdAtNanos,
            StreamState state,
            int consumerCount,
            List<Long> deleted,
            Map<String, Long> subjects,
            int subjectsTotal,
            GroupStatus group,
            List<OriginStatus> origins)
            implements StreamResponse {
        /** The status of a stream that copies no other. */
        public StreamStatus(
                StreamConfig config,
                long createdAtNanos,
                StreamState state,
                int consumerCount,
                List<Long> deleted,
                Map<String, Long> subjects,
                int subjectsTotal,
                GroupStatus group) {
            this(config, createdAtNanos, state, consumerCount, deleted, subjects, subjectsTotal, group, List.of());
        }

        public StreamStatus with(List<OriginStatus> copied) {
            return new StreamStatus(
                    config, createdAtNanos, state, consumerCount, deleted, subjects, subjectsTotal, group, copied);
        }
    }

    /**
     * How far the copying of another stream is.
     *
     * @param lag how many of its messages are to come
     * @param silentNanos since it was last heard; -1 where it never was
     * @param lastSequence of the last message that was copied
     * @param error why it can't be read; empty where it can
     */
    record OriginStatus(
            StreamSource source, boolean isMirror, long lag, long silentNanos, long lastSequence, String error) {}

    record ConsumerStatuses(List<ConsumerStatus> consumers, GroupStatus group) implements StreamResponse {}

    /**
     * Messages read.
     *
     * @param pending matching ones behind the last of these
     * @param upToSequence the ceiling that was used for LAST_OF_EACH
     */
    record Messages(List<StoredMessage> messages, long pending, long lastSequence, long upToSequence)
            implements StreamResponse {}

    /** A consumer. Times are nanoseconds since the epoch, 0 where there is none. */
    record ConsumerStatus(
            String consumerId,
            ConsumerConfig config,
            long createdAtNanos,
            long deliveredConsumerSequence,
            long deliveredStreamSequence,
            long lastDeliveredAtNanos,
            long floorConsumerSequence,
            long floorStreamSequence,
            long lastAckedAtNanos,
            long numAckPending,
            long numRedelivered,
            long numWaiting,
            long numPending,
            boolean pushBound,
            Pin pin) {}

    /**
     * The client that a consumer serves alone.
     *
     * @param clientId empty where there is none
     * @param sinceNanos since the epoch
     */
    record Pin(String clientId, long sinceNanos) {
        public static final Pin NONE = new Pin("", 0);
    }
}
