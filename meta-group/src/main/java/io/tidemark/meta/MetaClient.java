package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the cluster's desired state, from any node. Futures fail with {@link io.tidemark.raft.UnavailableException}
 * if the deadline passes without a leader, or before the former owners of a name or subject have lost it. A {@link
 * MetaReply} is returned after this node's image has the change's revision, and after the other connected nodes have it
 * or a short timeout has passed.
 *
 * <p>A name is resolved once, so a change is never applied to another stream or consumer that has taken the name in the
 * meantime. Use names for a request that a client has just made. A caller that selected its stream earlier passes the
 * id.
 */
public interface MetaClient {
    /** The newest image on this node. */
    MetaImage image();

    /** True once the image has caught up with the leader's at least once since this node started. */
    boolean isCurrent();

    /** Whether this node can reach no majority of the stream's replicas. */
    boolean isOffline(StreamAssignment stream);

    /**
     * Completes with the image's revision once the image is at least as new as the leader's was at some point after the
     * call.
     */
    CompletableFuture<Long> caughtUp();

    /** Places and creates a stream. The config must be complete and already validated in isolation. */
    CompletableFuture<MetaReply> createStream(String account, StreamConfig config, int maxStreams);

    /** Like {@link #createStream}, for a stream that the template owns. */
    CompletableFuture<MetaReply> createStream(StreamTemplate template, StreamConfig config, int maxStreams);

    /** Stores the template under a new id. The cluster must have {@link StreamTemplate#FEATURE_LEVEL}. */
    CompletableFuture<MetaReply> createTemplate(StreamTemplate template);

    /** Deletes a stored template and its streams. */
    CompletableFuture<MetaReply> deleteTemplate(StreamTemplate template);

    /** Validates the change against the current state, and applies it. */
    default CompletableFuture<MetaReply> updateStream(String account, StreamConfig config) {
        return updateStream(account, config, "");
    }

    /** @param leader name of the stream's leader, which keeps its replica if the replica count is lowered */
    CompletableFuture<MetaReply> updateStream(String account, StreamConfig config, String leader);

    CompletableFuture<MetaReply> updateStream(StreamId stream, StreamConfig config);

    /** Moves the stream to other nodes; the reply comes once the move has started. */
    CompletableFuture<MetaReply> move(String account, String stream, Move.MoveTarget target);

    CompletableFuture<MetaReply> move(StreamId stream, Move.MoveTarget target);

    /** See {@link MetaCommand.CancelMove}. */
    CompletableFuture<MetaReply> cancelMove(String account, String stream);

    /** Makes a group's leader transfer its leadership. */
    CompletableFuture<MetaReply> stepDown(GroupId group, PeerId leader, Successor wanted);

    /** The same for the meta group. */
    CompletableFuture<MetaReply> stepDown(Successor wanted);

    /** Permanently removes a node and its store from the cluster. */
    CompletableFuture<MetaReply> removeNode(PeerId node);

    CompletableFuture<MetaReply> deleteStream(String account, String stream);

    CompletableFuture<MetaReply> deleteStream(StreamId stream);

    /** @param seenRevision see {@link MetaCommand.PutConsumer} */
    CompletableFuture<MetaReply> putConsumer(
            StreamId stream,
            ConsumerConfig config,
            MetaCommand.PutConsumer.Action action,
            int maxConsumers,
            long seenRevision);

    /** As above, regardless of the revision of an existing consumer with that name. */
    CompletableFuture<MetaReply> putConsumer(
            String account,
            String stream,
            ConsumerConfig config,
            MetaCommand.PutConsumer.Action action,
            int maxConsumers);

    CompletableFuture<MetaReply> deleteConsumer(String account, String stream, String consumer);
}
