package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Computes the meta group's next membership: an odd number of voters up to seven, with all further nodes as listeners. Voters are
 * added or removed one at a time. An even number of voters tolerates no more failures than one voter fewer, so the group grows only if two candidates are available.
 */
final class MetaMembership {
    private static final int MAX_VOTERS = 7;

    private MetaMembership() {}

    /** The next members, sorted by name; empty if the current ones are right or no improvement is possible. */
    static Optional<List<Peer>> next(List<Peer> current, Map<String, NodeEntry> nodes, Set<String> live) {
        Optional<Peer> gone = current.stream()
                .filter(member -> member.kind() == Peer.Kind.VOTER && !isKnown(member, nodes))
                .min(Comparator.comparing(member -> live.contains(member.id().node())));
        if (gone.isPresent()) {
            return without(gone.get(), current, nodes, live);
        }
        List<PeerId> voters = new ArrayList<>();
        List<Peer> wanted = new ArrayList<>();
        for (Peer member : current) {
            NodeEntry node = nodes.get(member.id().node());
            if (node != null && isKnown(member, nodes)) {
                wanted.add(new Peer(member.id(), node.raft().address(), member.kind()));
                if (member.kind() == Peer.Kind.VOTER) {
                    voters.add(member.id());
                }
            }
        }
        List<NodeEntry> candidates = nodes.values().stream()
                .filter(node -> live.contains(node.name())
                        && !voters.contains(node.raft().id()))
                .sorted(Comparator.comparing(NodeEntry::name))
                .toList();
        boolean grows = grows(voters.size(), candidates.size());
        for (int i = 0; i < candidates.size(); i++) {
            if (grows && i == 0) {
                put(wanted, candidates.get(i), Peer.Kind.VOTER);
            } else if (!grows) {
                put(wanted, candidates.get(i), Peer.Kind.LISTENER);
            }
        }
        wanted.sort(Comparator.comparing(Peer::id));
        return wanted.isEmpty() || kinds(wanted).equals(kinds(current)) ? Optional.empty() : Optional.of(wanted);
    }

    /**
     * A removed node may still be running and be needed for the quorum. Then its successor is added first, or it stays
     * for now.
     */
    private static Optional<List<Peer>> without(
            Peer gone, List<Peer> current, Map<String, NodeEntry> nodes, Set<String> live) {
        List<Peer> next = new ArrayList<>(current);
        List<Peer> rest = current.stream()
                .filter(member -> member.kind() == Peer.Kind.VOTER && !member.equals(gone))
                .toList();
        long running = rest.stream()
                .filter(member ->
                        isKnown(member, nodes) && live.contains(member.id().node()))
                .count();
        if (2 * running > rest.size()) {
            next.remove(gone);
        } else {
            nodes.values().stream()
                    .filter(node -> live.contains(node.name())
                            && rest.stream()
                                    .noneMatch(member ->
                                            member.id().equals(node.raft().id())))
                    .min(Comparator.comparing(NodeEntry::name))
                    .ifPresent(node -> put(next, node, Peer.Kind.VOTER));
        }
        next.sort(Comparator.comparing(Peer::id));
        return kinds(next).equals(kinds(current)) ? Optional.empty() : Optional.of(next);
    }

    /**
     * The members without one absent voter, if a running listener can take its place. {@link #next} then promotes that
     * listener, and adds the absent node as a listener when it returns.
     */
    static Optional<List<Peer>> withoutAbsent(List<Peer> current, Set<PeerId> absent, Set<String> live) {
        boolean hasSubstitute = current.stream()
                .anyMatch(member -> member.kind() == Peer.Kind.LISTENER
                        && !absent.contains(member.id())
                        && live.contains(member.id().node()));
        return current.stream()
                .filter(member -> hasSubstitute
                        && member.kind() == Peer.Kind.VOTER
                        && absent.contains(member.id())
                        && !live.contains(member.id().node()))
                .findFirst()
                .map(voter ->
                        current.stream().filter(member -> !member.equals(voter)).toList());
    }

    private static boolean grows(int voters, int candidates) {
        int possible = Math.min(MAX_VOTERS, voters + candidates);
        return (possible % 2 == 1 ? possible : possible - 1) > voters;
    }

    /** False for a node that was removed, and for a former incarnation. */
    private static boolean isKnown(Peer member, Map<String, NodeEntry> nodes) {
        NodeEntry node = nodes.get(member.id().node());
        return node != null && node.raft().id().equals(member.id());
    }

    /** A changed address alone isn't a membership change. */
    private static Map<PeerId, Peer.Kind> kinds(List<Peer> members) {
        return members.stream().collect(Collectors.toMap(Peer::id, Peer::kind));
    }

    private static void put(List<Peer> members, NodeEntry node, Peer.Kind kind) {
        members.removeIf(member -> member.id().equals(node.raft().id()));
        members.add(new Peer(node.raft().id(), node.raft().address(), kind));
    }
}
