package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.concurrent.CompletableFuture;

/**
 * How to change what should exist, from any node. Futures fail with {@link io.tidemark.raft.UnavailableException} when the
 * deadline passes without a leader, or before the former owners of what was taken over have lost it; a {@link MetaReply}
 * comes after this node's image has the change's revision, and after the other connected nodes have it or a short bound has
 * passed.
 *
 * <p>A name is resolved once: a change never goes on to a stream or a consumer that has taken the name meanwhile. Names are
 * for what a client has just asked for. A caller that has chosen its stream earlier names the id.
 */
public interface MetaClient {
    /** The newest picture that this node has. */
    MetaImage image();

    /** True once the picture was as new as the leader's since this node's start. */
    boolean isCurrent();

    /** Completes, with its revision, once the picture is as new as the leader's was after the call. */
    CompletableFuture<Long> caughtUp();

    /** Places and creates. The config is complete and validated on its own. */
    CompletableFuture<MetaReply> createStream(String account, StreamConfig config, int maxStreams);

    /** Checks the change against what is there, and applies it. */
    CompletableFuture<MetaReply> updateStream(String account, StreamConfig config);

    CompletableFuture<MetaReply> updateStream(StreamId stream, StreamConfig config);

    /** Has other nodes carry the stream; answered once that has begun. */
    CompletableFuture<MetaReply> move(String account, String stream, Move.Wish wish);

    CompletableFuture<MetaReply> move(StreamId stream, Move.Wish wish);

    /** See {@link MetaCommand.CancelMove}. */
    CompletableFuture<MetaReply> cancelMove(String account, String stream);

    /** Has a group's leader hand over its lead. */
    CompletableFuture<MetaReply> stepDown(GroupId group, PeerId leader, Successor wanted);

    /** The same for the meta group. */
    CompletableFuture<MetaReply> stepDown(Successor wanted);

    /** Takes a node out of the cluster for ever, with its store. */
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

    /** As above, whatever the consumer of that name was. */
    CompletableFuture<MetaReply> putConsumer(
            String account,
            String stream,
            ConsumerConfig config,
            MetaCommand.PutConsumer.Action action,
            int maxConsumers);

    CompletableFuture<MetaReply> deleteConsumer(String account, String stream, String consumer);
}
