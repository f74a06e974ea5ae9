package io.tidemark.meta.leader;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The conditions under which a node with a different store may take over a node name. The leader checks them before it
 * proposes. The previous store is then permanently lost to the cluster, so it must be down, and no data may depend on
 * it alone.
 */
public final class Takeover {
    private Takeover() {}

    /** The store that currently owns the node's name; null if the name is new or the store is the same. */
    public static @Nullable PeerId ownerBefore(MetaImage image, NodeEntry node) {
        NodeEntry owner = image.nodes().get(node.name());
        return owner == null || owner.raft().id().equals(node.raft().id())
                ? null
                : owner.raft().id();
    }

    /** The names of the streams that would lose their majority of replicas without this store. */
    public static List<String> lost(MetaImage image, PeerId owner) {
        return image.streams().values().stream()
                .filter(stream -> stream.peers().contains(owner)
                        && !stream.replicas().hasLostMajority()
                        && stream.replicas().replaced(owner, owner, 0).hasLostMajority())
                .map(stream -> stream.config().name())
                .sorted()
                .toList();
    }

    /**
     * Whether the other stores keep a majority of the meta group and of every stream for which this store holds data.
     */
    public static boolean isDispensable(MetaImage image, PeerId store) {
        long otherVoters = image.nodes().values().stream()
                .map(NodeEntry::raft)
                .filter(peer -> peer.kind() == Peer.Kind.VOTER && !peer.id().equals(store))
                .count();
        return otherVoters >= 2
                && image.streams().values().stream()
                        .map(StreamAssignment::replicas)
                        .filter(replicas -> replicas.holders().contains(store))
                        .noneMatch(replicas -> replicas.former() != null
                                || replicas.with(store, Replicas.Phase.REMOVING, 0)
                                        .hasLostMajority());
    }
}
