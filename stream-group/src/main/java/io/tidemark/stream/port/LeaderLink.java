package io.tidemark.stream.port;

import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * Carries a call to a stream on another node; implemented by the client front end's routes. Calls from one event loop
 * to one node arrive in order, after the interest changes and messages that the loop sent earlier.
 */
public interface LeaderLink {
    /**
     * Sends an encoded {@link io.tidemark.stream.command.StreamRequest} to the node's {@code StreamGroups.handle} and
     * returns the response. Fails with {@link io.tidemark.raft.UnavailableException}: UNREACHABLE if the request
     * certainly wasn't sent, UNKNOWN_OUTCOME if the link broke afterwards.
     */
    CompletableFuture<Bytes> call(PeerId node, Bytes request);
}
