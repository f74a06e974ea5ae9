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
 * What it takes for a node with another store to take over a name. The leader looks before it proposes: the store that had
 * the name is lost to the cluster for ever afterwards, so it has to be gone, and nothing may hang on it alone.
 */
public final class Takeover {
    private Takeover() {}

    /** Null where the node has a name of its own, or comes with the same store. */
    public static @Nullable PeerId ownerBefore(MetaImage image, NodeEntry node) {
        NodeEntry owner = image.nodes().get(node.name());
        return owner == null || owner.raft().id().equals(node.raft().id())
                ? null
                : owner.raft().id();
    }

    /** Names of the streams that would lose a majority of their copies with this store. */
    public static List<String> lost(MetaImage image, PeerId owner) {
        return image.streams().values().stream()
                .filter(stream -> stream.peers().contains(owner)
                        && !stream.replicas().hasLostMajority()
                        && stream.replicas().replaced(owner, owner, 0).hasLostMajority())
                .map(stream -> stream.config().name())
                .sorted()
                .toList();
    }

    /** Whether other stores keep a majority of the metadata and of each stream that this one holds anything of. */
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
                                || replicas.with(store, Replicas.Recovery.REMOVING, 0)
                                        .hasLostMajority());
    }
}
