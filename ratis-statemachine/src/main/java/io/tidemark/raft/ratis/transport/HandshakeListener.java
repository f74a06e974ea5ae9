package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.ratis.proto.Introduction;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** What this node tells others of itself on a new connection, and learns of them. Called on event loops. */
public interface HandshakeListener {
    /** For the node of that {@link #digest}. */
    Introduction to(long receiver);

    /** What is told again and again on a connection that stays: how far this node's run has come. */
    default Introduction progress() {
        return to(0);
    }

    /** Another node of this cluster has introduced itself. */
    default void heard(Introduction theirs) {}

    /** What stands for a peer id in an introduction. */
    static long digest(String peer) {
        return UUID.nameUUIDFromBytes(peer.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
