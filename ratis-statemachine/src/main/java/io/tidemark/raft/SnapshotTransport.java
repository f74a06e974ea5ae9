package io.tidemark.raft;

import io.tidemark.storage.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The transport over which a lagging member fetches a snapshot of a group from another member. It is implemented over
 * the node-to-node links: {@code ask} passes the request to {@link Donor#answer} on the donor node and returns the
 * response.
 */
public interface SnapshotTransport {
    /** The cluster's peers that are currently reachable, nearest first. */
    List<PeerId> reachable();

    CompletableFuture<Bytes> ask(PeerId donor, Bytes request);

    /** The serving side; registered with the links when the node is assembled. */
    interface Donor {
        CompletableFuture<Bytes> answer(Bytes request);
    }
}
