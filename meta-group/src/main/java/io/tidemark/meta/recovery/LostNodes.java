package io.tidemark.meta.recovery;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.raft.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The cluster's unreachable members, divided by the operator's request.
 *
 * @param absent the members that are unreachable, but not given up
 */
record LostNodes(Set<PeerId> lost, Set<PeerId> absent) {
    /** Throws {@link RecoveryException} if the request names a running or unknown node, or must name nodes and doesn't. */
    static LostNodes of(MetaImage image, Set<PeerId> running, Request request) {
        Set<PeerId> unreachable = new TreeSet<>();
        image.nodes().values().stream()
                .map(node -> node.raft().id())
                .filter(peer -> !running.contains(peer))
                .forEach(unreachable::add);
        if (request.getLostCount() == 0) {
            if (request.getConfirm() && request.getRescueQuorum() == 0 && !unreachable.isEmpty()) {
                throw new RecoveryException("these nodes are unreachable: " + String.join(", ", names(unreachable))
                        + ". Start them, or name the lost ones with --lost");
            }
            return new LostNodes(unreachable, Set.of());
        }
        for (String name : request.getLostList()) {
            if (!names(unreachable).contains(name) && !wasRemoved(image, name)) {
                throw new RecoveryException(
                        image.nodes().containsKey(name)
                                ? "node " + name + " is running, and so can't be declared lost"
                                : "the cluster has no node " + name + "; its nodes are "
                                        + String.join(", ", image.nodes().keySet()));
            }
        }
        Map<Boolean, Set<PeerId>> byRequest = unreachable.stream()
                .collect(Collectors.partitioningBy(
                        peer -> request.getLostList().contains(peer.node()), Collectors.toSet()));
        return new LostNodes(byRequest.getOrDefault(true, Set.of()), byRequest.getOrDefault(false, Set.of()));
    }

    /** The same command may be repeated after it has removed the nodes, and even after they were replaced. */
    private static boolean wasRemoved(MetaImage image, String name) {
        return image.recoveries().isLost(name)
                || image.streams().groups().stream()
                        .flatMap(streams -> streams.iterator().next().replicas().holders().stream())
                        .anyMatch(peer -> peer.node().equals(name) && !image.isMember(peer));
    }

    static List<String> names(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::node).distinct().sorted().toList();
    }
}
