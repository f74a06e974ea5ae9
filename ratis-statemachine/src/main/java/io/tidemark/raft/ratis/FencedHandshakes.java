package io.tidemark.raft.ratis;

import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import io.tidemark.raft.recovery.Fence;

/** Adds this node's generation to its introductions, and refuses the nodes behind the {@link Fence}. */
record FencedHandshakes(HandshakeListener next, ClusterFacts cluster) implements HandshakeListener {
    @Override
    public Introduction to(long receiver) {
        return next.to(receiver).toBuilder().setGeneration(cluster.generation()).build();
    }

    @Override
    public void heard(Introduction theirs) {
        next.heard(theirs);
    }

    @Override
    public Fence.State fence() {
        return cluster.fence();
    }
}
