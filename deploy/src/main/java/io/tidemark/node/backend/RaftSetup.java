package io.tidemark.node.backend;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.FatalErrors;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ratis.ClusterFacts;
import io.tidemark.raft.ratis.RatisConfig;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.Reads;
import io.tidemark.stream.state.ReplicaExtents;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Configures this node's Raft host (address, identity, secret) and supplies it with facts about the cluster. */
record RaftSetup(StoreStack.Dependencies around, Supplier<MetaImage> images) implements ClusterFacts {
    RatisConfig config(Path logs) {
        NodeConfig.Cluster cluster = around.config().cluster();
        PeerId self = around.identity().peer();
        if (cluster == null) {
            return new RatisConfig(
                    logs,
                    self,
                    "127.0.0.1",
                    0,
                    "127.0.0.1",
                    ClusterSecret.drawn(),
                    null,
                    StoreDirectory.tables(),
                    this);
        }
        return new RatisConfig(
                logs,
                self,
                cluster.listen().host(),
                StoreStack.raftPort(cluster),
                around.addresses().host(),
                ClusterSecret.of(cluster.name(), cluster.credentials()),
                Backend.tls(cluster),
                StoreDirectory.tables(),
                this);
    }

    @Override
    public String clusterId() {
        return around.identity().clusterId();
    }

    @Override
    public Fence.State fence() {
        return around.identity().fence().state();
    }

    @Override
    public long generation() {
        return around.identity().generation();
    }

    @Override
    public boolean isOnlyHolder(GroupId group) {
        List<PeerId> alone = List.of(around.identity().peer());
        return images.get().streams().in(group).stream()
                .findFirst()
                .map(stream -> stream.replicas().holders().equals(alone))
                .orElse(around.routes() == null);
    }

    @Override
    public int featureLevel() {
        return images.get().featureLevel();
    }

    @Override
    public Map<Integer, ReplicaExtent> extents(Reads content) {
        return ReplicaExtents.of(content);
    }

    @Override
    public void needsNewerBuild(String reason) {
        FatalErrors.ofProcess().reportAndHalt(reason);
    }
}
