package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.ratis.proto.Introduction;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** What this node tells others of itself on a new connection, and learns of them. Called on event loops. */
public interface Introductions {
    /** For the node of that {@link #digest}. */
    Introduction to(long receiver);

    /** Another node of this cluster has introduced itself. */
    default void heard(Introduction theirs) {}

    /** What stands for a peer id in an introduction. */
    static long digest(String peer) {
        return UUID.nameUUIDFromBytes(peer.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
