package io.tidemark.meta;

import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Carries a call to the meta group's member on another node; implemented by the client front end's routes. */
public interface MetaLink {
    /** Sends an encoded request to the node's {@code MetaGroup.handle} and returns the response. */
    CompletableFuture<Bytes> call(PeerId node, Bytes request);

    /** The names of the nodes to which a link is up. */
    Set<String> connected();

    /** Whether the node, with this exact store, was heard from within the last few seconds. */
    boolean isAlive(PeerId node);

    /** The connected nodes that have a store, and so belong to the meta group or are about to join it. */
    Set<String> storing();

    /** The names of the nodes that have announced their shutdown, possibly including this one. */
    default Set<String> leaving() {
        return Set.of();
    }
}
