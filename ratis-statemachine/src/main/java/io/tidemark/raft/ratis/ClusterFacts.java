package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.Reads;
import java.util.Map;

/** The information that a host needs about the cluster beyond its own groups. Thread-safe. */
public interface ClusterFacts {
    /** For a host without cluster information. */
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

    /** The cluster's feature level as known to this node; 0 if unknown. */
    default int featureLevel() {
        return 0;
    }

    /** The nodes with which this node must not communicate. */
    default Fence.State fence() {
        return Fence.State.NONE;
    }

    /** The generation that this node announces; see {@link Fence}. */
    default long generation() {
        return 0;
    }

    /** As {@link ReplicatedStateMachine#extents}, for a group that can't be started. */
    default Map<Integer, ReplicaExtent> extents(Reads content) {
        return Map.of();
    }

    /**
     * Called when a group has committed an entry that only a newer build can apply. If this returns, the group's member
     * stops.
     */
    default void needsNewerBuild(String reason) {}
}
