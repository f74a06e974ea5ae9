package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.recovery.Fence;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Supplies this node's introduction for the handshake of a new connection, and receives the introductions of other
 * nodes. Called on event loops.
 */
public interface HandshakeListener {
    /** The introduction for the node with the given {@link #digest}. */
    Introduction to(long receiver);

    /** The introduction that is sent periodically on an open connection, to report this node's current run number. */
    default Introduction progress() {
        return to(0);
    }

    /** Another node of this cluster has introduced itself. */
    default void heard(Introduction theirs) {}

    /** The nodes that are refused, even on an open connection. Returns the same instance until they change. */
    default Fence.State fence() {
        return Fence.State.NONE;
    }

    /** The hash that represents a peer id in an introduction. */
    static long digest(String peer) {
        return UUID.nameUUIDFromBytes(peer.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
