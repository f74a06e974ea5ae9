package io.tidemark.meta.leader;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Chooses a stream's peers: among the nodes with room, those that host the fewest streams, live nodes first. A majority
 * of the peers must be live; a peer that is down joins when it returns. The first peer is the initial leader. That is
 * preferably the creating client's node, because the creator is usually the stream's main user, and its traffic then
 * doesn't cross a link.
 */
public final class Placement {
    /**
     * The creating client's node is preferred as initial leader until it has this many more such streams than another
     * peer.
     */
    private static final int LEAD_MAX = 8;

    private Placement() {}

    /**
     * Chooses the requested number of peers, with the initial leader first. Among equally loaded nodes, the creating
     * client's node comes first, then the others by name.
     *
     * @param live names of the currently reachable nodes
     * @param asker name of the creating client's node
     * @return empty if there are too few nodes, or too few live ones
     */
    public static Optional<List<PeerId>> choose(
            MetaImage image, Set<String> live, StreamConfig config, String asker, PlacementPolicy policy) {
        NodeLoads loads = new NodeLoads(image);
        Comparator<PeerId> byName = Comparator.comparing(
                        (PeerId peer) -> !peer.node().equals(asker))
                .thenComparing(Comparator.naturalOrder());
        Suitability suitability = new Suitability(image, config, policy);
        List<PeerId> chosen = new ArrayList<>(image.nodes().values().stream()
                .filter(suitability::fits)
                .sorted(Comparator.comparing((NodeEntry node) -> !live.contains(node.name()))
                        .thenComparing(node -> !loads.takesStreams(node.raft().id(), 1))
                        .thenComparing(node -> !loads.takesGroup(node.raft().id()))
                        .thenComparingInt(node -> loads.streams(node.raft().id()))
                        .thenComparing(node -> node.raft().id(), byName))
                .filter(suitability::take)
                .map(node -> node.raft().id())
                .limit(config.replicas())
                .toList());
        List<PeerId> present =
                chosen.stream().filter(peer -> live.contains(peer.node())).toList();
        if (chosen.size() < config.replicas() || !isMajorityLive(chosen, live)) {
            return Optional.empty();
        }
        Map<PeerId, Integer> led = count(image, stream -> stream.peers().subList(0, 1));
        PeerId first = Collections.min(
                present,
                Comparator.comparingInt((PeerId peer) ->
                                led.getOrDefault(peer, 0) - (peer.node().equals(asker) ? LEAD_MAX : 0))
                        .thenComparing(byName));
        chosen.remove(first);
        chosen.add(0, first);
        return Optional.of(List.copyOf(chosen));
    }

    /**
     * Chooses the peers for a changing stream: the current peers that may stay, plus new ones as needed. New peers that
     * still hold a replica are preferred, then those that suit all streams that move together.
     *
     * <p>Scaling needs a live majority, as creating does. Other changes replace a peer, and only with a live node.
     *
     * @param leader name of the stream's leader, which stays if any peer does; empty if it is unknown
     * @return empty if there are too few nodes, or too few live ones
     */
    public static Optional<List<PeerId>> change(
            MetaImage image,
            Set<String> live,
            StreamAssignment stream,
            StreamConfig config,
            Move.MoveTarget target,
            String leader,
            PlacementPolicy policy) {
        String leaving = target.leaving();
        boolean scales = target.cause() == Move.Cause.SCALE;
        Map<PeerId, Phase> phases = stream.replicas().recovery();
        List<StreamPlacement> companions = target.cause() == Move.Cause.WHOLE_GROUP
                ? image.streams().in(stream.group()).stream()
                        .map(other -> other.config().placement())
                        .distinct()
                        .toList()
                : List.of();
        Suitability suitability = new Suitability(image, config, policy);
        List<PeerId> present = stream.peers().stream()
                .filter(peer -> !peer.node().equals(leaving) && image.isMember(peer))
                .filter(peer -> suitability.isTagged(node(image, peer)))
                .sorted(Comparator.comparing((PeerId peer) -> !live.contains(peer.node()))
                        .thenComparing(peer -> stream.replicas().isRecovering(peer))
                        .thenComparing(peer -> !peer.node().equals(leader)))
                .limit(config.replicas())
                .toList();
        // Current peers stay, even if two of them share a tag that should be unique.
        present.forEach(peer -> suitability.take(node(image, peer)));
        NodeLoads loads = new NodeLoads(image);
        int moving = moving(image, stream, target);
        List<PeerId> next = new ArrayList<>(present);
        image.nodes().values().stream()
                .filter(node -> (scales || live.contains(node.name()))
                        && !node.name().equals(leaving)
                        && !stream.peers().contains(node.raft().id())
                        && phases.get(node.raft().id()) != Phase.RETIRED
                        && node.hasTags(target.tags())
                        && suitability.fits(node))
                .sorted(Comparator.comparing((NodeEntry node) -> !live.contains(node.name()))
                        .thenComparing(node -> !loads.takesGroup(node.raft().id())
                                || !loads.takesStreams(node.raft().id(), moving))
                        .thenComparing(node -> !phases.containsKey(node.raft().id()))
                        .thenComparing(node -> !companions.stream().allMatch(other -> node.hasTags(other.tags())))
                        .thenComparingInt(node -> loads.streams(node.raft().id()))
                        .thenComparing(node -> node.raft().id()))
                .filter(suitability::take)
                .map(node -> node.raft().id())
                .limit(config.replicas() - present.size())
                .forEach(next::add);
        return next.size() < config.replicas() || scales && !isMajorityLive(next, live)
                ? Optional.empty()
                : Optional.of(List.copyOf(next));
    }

    private static boolean isMajorityLive(List<PeerId> peers, Set<String> live) {
        return 2 * peers.stream().filter(peer -> live.contains(peer.node())).count() > peers.size();
    }

    /** How many streams a new peer receives through the move. */
    public static int moving(MetaImage image, StreamAssignment stream, Move.MoveTarget target) {
        return target.cause() == Move.Cause.WHOLE_GROUP
                ? image.streams().in(stream.group()).size()
                : 1;
    }

    private static NodeEntry node(MetaImage image, PeerId peer) {
        return Objects.requireNonNull(image.nodes().get(peer.node()));
    }

    /** How many nodes, live or not, could host the stream together. */
    public static int suitable(MetaImage image, StreamConfig config, PlacementPolicy policy) {
        Suitability suitability = new Suitability(image, config, policy);
        return (int) image.nodes().values().stream()
                .filter(suitability::fits)
                .filter(suitability::take)
                .count();
    }

    /** Why the existing nodes can't host the stream; empty if there are simply too few of them. */
    public static String obstacles(MetaImage image, StreamConfig config, PlacementPolicy policy) {
        return new Suitability(image, config, policy).reasons();
    }

    /** Counts, for each peer, the streams for which {@code peersOf} lists it. */
    private static Map<PeerId, Integer> count(MetaImage image, Function<StreamAssignment, Collection<PeerId>> peersOf) {
        Map<PeerId, Integer> counts = new HashMap<>();
        for (Collection<StreamAssignment> group : image.streams().groups()) {
            peersOf.apply(group.iterator().next()).forEach(peer -> counts.merge(peer, group.size(), Integer::sum));
        }
        return counts;
    }
}
