package io.tidemark.gateway.api.request;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply;
import java.util.concurrent.CompletableFuture;

/**
 * Submits operations such as purges and deletes through the frames that carry one event loop's publishes, so that they
 * are numbered in order with those. Used only on that loop.
 */
public interface FrameOperations {
    /**
     * Proposes the operation to the stream.
     *
     * @param stream the stream's short number
     * @return fails with {@link io.tidemark.raft.UnavailableException} if the outcome is unknown
     */
    CompletableFuture<StreamReply.FrameOutcome> submit(int stream, FrameOperation operation);
}
