package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Reads;
import java.util.Map;

/** What a host is told of the cluster around its groups. Any thread. */
public interface ClusterFacts {
    /** Of a host that is told nothing. */
    ClusterFacts NONE = new ClusterFacts() {
        @Override
        public String clusterId() {
            return "";
        }

        @Override
        public boolean isOnlyHolder(GroupId group) {
            return false;
        }
    };

    /** The cluster's id; empty while the node belongs to none. */
    String clusterId();

    /** Whether it is certain that no other node has a member of the group. */
    boolean isOnlyHolder(GroupId group);

    /** The cluster's feature level as far as this node knows; 0 where it doesn't. */
    default int featureLevel() {
        return 0;
    }

    /** As {@link ReplicatedStateMachine#holdings}, for a group that can't be started. */
    default Map<Integer, ReplicaExtent> holdings(Reads content) {
        return Map.of();
    }

    /** A group has committed an entry that only a newer build can apply. If this returns, the group's member stops. */
    default void needsNewerBuild(String reason) {}
}
