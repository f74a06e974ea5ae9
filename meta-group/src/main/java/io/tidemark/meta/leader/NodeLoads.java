package io.tidemark.meta.leader;

import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The number of groups and streams on each node, checked against the node's {@link Capacity}. */
public final class NodeLoads {
    /**
     * This fraction (1/n) of a node's group limit is withheld from an account that already has more than half of it.
     */
    private static final int KEPT_FOR_OTHERS = 16;

    private final MetaImage image;
    private final Map<PeerId, Integer> groups = new HashMap<>();
    private final Map<PeerId, Integer> streams = new HashMap<>();

    public NodeLoads(MetaImage image) {
        this.image = image;
        for (Collection<StreamAssignment> group : image.streams().groups()) {
            for (PeerId peer : group.iterator().next().peers()) {
                groups.merge(peer, 1, Integer::sum);
                streams.merge(peer, group.size(), Integer::sum);
            }
        }
    }

    /** The rejection if these peers can't host another group; empty if they can. */
    public Optional<Rejected> refuseGroup(List<PeerId> peers) {
        return peers.stream()
                .filter(peer -> !takesGroup(peer))
                .findFirst()
                .map(peer -> refusal("the stream needs a Raft group of its own and node " + peer.node()
                        + " is at its limit of " + capacity(peer).groups()));
    }

    /**
     * The rejection if the account has used up its share of groups on these peers; empty otherwise. A group counts for
     * the account of its first stream.
     */
    public Optional<Rejected> refuseShare(List<PeerId> peers, String account) {
        return peers.stream()
                .filter(peer -> {
                    int limit = capacity(peer).groups();
                    return groups(peer) >= limit - limit / KEPT_FOR_OTHERS && groupsOf(account, peer) > limit / 2;
                })
                .findFirst()
                .map(peer -> refusal("the stream needs a Raft group of its own and node " + peer.node()
                        + " keeps the last of its " + capacity(peer).groups() + " for other accounts"));
    }

    private long groupsOf(String account, PeerId peer) {
        return image.streams().groups().stream()
                .map(group -> group.iterator().next())
                .filter(first ->
                        first.account().equals(account) && first.peers().contains(peer))
                .count();
    }

    /** The rejection if these peers can't host {@code more} additional streams; empty if they can. */
    public Optional<Rejected> refuseStreams(List<PeerId> peers, int more) {
        return peers.stream()
                .filter(peer -> !takesStreams(peer, more))
                .findFirst()
                .map(peer -> refusal("node " + peer.node() + " has memory for no more than "
                        + capacity(peer).streams() + " streams"));
    }

    private static Rejected refusal(String why) {
        return JetStreamApiError.NO_SUITABLE_PEERS.with("no suitable peers for placement, " + why);
    }

    boolean takesGroup(PeerId peer) {
        return groups(peer) < capacity(peer).groups();
    }

    boolean takesStreams(PeerId peer, int more) {
        return streams(peer) + more <= capacity(peer).streams();
    }

    int groups(PeerId peer) {
        return groups.getOrDefault(peer, 0);
    }

    int streams(PeerId peer) {
        return streams.getOrDefault(peer, 0);
    }

    Capacity capacity(PeerId peer) {
        NodeEntry node = image.nodes().get(peer.node());
        return node == null ? Capacity.UNKNOWN : node.capacity();
    }
}
