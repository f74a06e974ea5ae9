package io.tidemark.stream.command;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.LargeBudget;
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

/** A stream leader's response to a gateway. */
public sealed interface StreamResponse {
    /** The reply to a frame or another proposed command. */
    record Replied(StreamReply reply) implements StreamResponse {}

    /** The request was accepted. Any further output goes through the outbox. */
    record Accepted() implements StreamResponse {}

    /** A pull request was accepted, and the consumer can be leased. */
    record Leasable() implements StreamResponse {}

    /**
     * A consumer lease. The leader does not serve the consumer until the lease is returned. All of the leader's earlier
     * deliveries have reached the lease holder.
     *
     * @param lease identifies the lease when it is returned
     * @param consumerSequence the consumer sequence of the last delivery
     * @param from the stream sequence to resume at
     * @param last the stream's last sequence
     * @param pending the number of messages between {@code from} and {@code last} that match the consumer's filter
     * @param gone the number of the stream's sequences without a message; a replica with fewer has yet to apply a
     *     removal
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

    /** A temporary refusal. {@code leader} is the node to ask instead, if known. */
    record NotNow(
            UnavailableException.Reason reason,
            String detail,
            @Nullable PeerId leader) implements StreamResponse {}

    /**
     * A stream's config and state.
     *
     * @param subjects message counts by subject, sorted; empty unless requested
     * @param subjectsTotal the number of subjects that match the filter
     * @param group members and leader, for display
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
        /** The status of a stream without a mirror or sources. */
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
     * The progress of a mirror or source.
     *
     * @param lag the number of the origin's messages still to be copied
     * @param silentNanos the time since the origin last responded; -1 if never
     * @param lastSequence the origin's sequence of the last copied message
     * @param error why the origin cannot be read; empty if there is no error
     */
    record OriginStatus(
            StreamSource source, boolean isMirror, long lag, long silentNanos, long lastSequence, String error) {}

    record ConsumerStatuses(List<ConsumerStatus> consumers, GroupStatus group) implements StreamResponse {}

    /**
     * The messages that were read.
     *
     * @param pending the number of matching messages after the last of these
     * @param upToSequence the upper bound that was used for LAST_OF_EACH
     */
    record Messages(List<StoredMessage> messages, long pending, long lastSequence, long upToSequence)
            implements StreamResponse {

        /** The total size of the payloads that need a {@link LargeBudget}. */
        public long largeBytes() {
            long bytes = 0;
            for (StoredMessage message : messages) {
                bytes += message.payload().size() > LargeBudget.LARGE_BYTES
                        ? message.payload().size()
                        : 0;
            }
            return bytes;
        }
    }

    /** A consumer's config and state. Times are nanoseconds since the epoch, or 0 if unset. */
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
     * The client that a consumer is pinned to.
     *
     * @param clientId empty if there is none
     * @param sinceNanos since the epoch
     */
    record Pin(String clientId, long sinceNanos) {
        public static final Pin NONE = new Pin("", 0);
    }
}
