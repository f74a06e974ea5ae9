package io.tidemark.meta.leader;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Places new streams into existing Raft groups once their nodes host enough groups. Each group costs threads, buffers
 * and heartbeats, however idle its streams are.
 */
public final class SharedGroups {
    /**
     * A group whose initial leader is the creating client's node is preferred until it has this many more streams than
     * another.
     */
    private static final int LEAD_MAX = 8;

    private SharedGroups() {}

    /**
     * Chooses the group that a new stream joins: the one with the fewest streams, preferring groups whose initial
     * leader is the first of {@code peers}.
     *
     * @param peers the nodes that would form the stream's own group
     * @return empty if the stream gets its own group
     */
    public static Optional<GroupId> choose(
            MetaImage image, Set<String> live, StreamConfig config, List<PeerId> peers, PlacementPolicy policy) {
        Collection<Collection<StreamAssignment>> groups = image.streams().groups();
        NodeLoads loads = new NodeLoads(image);
        if (haveSpare(loads, peers, 0, policy)) {
            return Optional.empty();
        }
        Suitability suitability = new Suitability(image, config, policy);
        Set<PeerId> suitable = image.nodes().values().stream()
                .filter(suitability::fits)
                .map(node -> node.raft().id())
                .filter(peer -> loads.takesStreams(peer, 1))
                .collect(Collectors.toSet());
        return groups.stream()
                .filter(group -> first(group).mayBeJoined(config)
                        && suitable.containsAll(first(group).peers())
                        && away(first(group).peers(), live) <= away(peers, live)
                        && new Suitability(image, config, policy)
                                .takeAll(first(group).peers()))
                .min(Comparator.comparingInt((Collection<StreamAssignment> group) ->
                                group.size() - (first(group).peers().get(0).equals(peers.get(0)) ? LEAD_MAX : 0))
                        .thenComparing(group -> first(group).number()))
                .map(group -> first(group).group());
    }

    /**
     * Whether these nodes can get another group, in addition to {@code coming} groups that the image doesn't show yet.
     */
    public static boolean haveSpare(MetaImage image, List<PeerId> peers, int coming, PlacementPolicy policy) {
        return haveSpare(new NodeLoads(image), peers, coming, policy);
    }

    private static boolean haveSpare(NodeLoads loads, List<PeerId> peers, int coming, PlacementPolicy policy) {
        return peers.stream().allMatch(peer -> loads.groups(peer) + coming < policy.sharesFrom(loads.capacity(peer)));
    }

    private static long away(List<PeerId> peers, Set<String> live) {
        return peers.stream().filter(peer -> !live.contains(peer.node())).count();
    }

    private static StreamAssignment first(Collection<StreamAssignment> group) {
        return group.iterator().next();
    }
}
