package io.tidemark.meta.recovery;

import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Carries recovery calls between nodes; implemented by the node's wiring. Thread-safe. */
public interface RecoveryLink {
    /** The other nodes that have a store and currently respond. */
    Set<PeerId> reachable();

    /** Sends an encoded call to the node's {@link ClusterRecovery#handle}. */
    CompletableFuture<Bytes> call(PeerId node, Bytes request);

    /** Closes the links to the nodes behind this node's fence. */
    void closeFenced();
}
