package io.tidemark.meta.reconcile;

import io.tidemark.meta.MetaImage.NodeEntry;
import io.tidemark.meta.MetaImage.StreamAssignment;
import io.tidemark.meta.Replicas.Healing;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the node that leads a stream's group does with its members: a pure function. The configuration converges to the
 * image's, one change at a time, and what has committed is told to the meta group.
 */
final class StreamMembers {
    private StreamMembers() {}

    /** @param current the members by a committed configuration */
    static List<Step> steps(Situation now, StreamAssignment stream, List<Peer> current) {
        List<Step> steps = new ArrayList<>();
        Set<PeerId> ids = current.stream().map(Peer::id).collect(Collectors.toSet());
        stream.replicas().healing().forEach((peer, phase) -> {
            boolean removed = (phase == Healing.REMOVING || phase == Healing.RETIRING) && !ids.contains(peer);
            boolean takenIn = (phase == Healing.STAGING || phase == Healing.JOINING) && ids.contains(peer);
            // A node that was removed from the cluster drops nothing any more.
            boolean isGone = phase == Healing.RETIRED && !now.image().isMember(peer);
            if (removed || takenIn || isGone) {
                steps.add(new Step.AdvanceHealing(stream, peer));
            }
        });
        if (stream.replicas().isDiverted()) {
            // A peer that is wanted back may be dropping its copy: it comes in again only once that is done.
            boolean isDropping = stream.replicas().destination().stream()
                    .anyMatch(peer -> stream.replicas().healing().get(peer) == Healing.RETIRED);
            return steps.isEmpty() && !isDropping ? List.of(new Step.ReportHalted(stream)) : steps;
        }
        next(now, stream, current)
                .ifPresentOrElse(
                        wanted -> steps.add(new Step.ChangeMembers(stream.group(), current, wanted)),
                        () -> handOver(now, stream, current).ifPresent(steps::add));
        return steps;
    }

    /** A leader that is to leave the group is taken out by its successor. */
    private static Optional<Step> handOver(Situation now, StreamAssignment stream, List<Peer> current) {
        if (stream.replicas().healing().get(now.self()) != Healing.RETIRING) {
            return Optional.empty();
        }
        return current.stream()
                .map(Peer::id)
                .filter(id ->
                        stream.replicas().members().contains(id) && now.live().contains(id.node()))
                .findFirst()
                .map(id -> new Step.HandOver(stream.group(), id));
    }

    private static Optional<List<Peer>> next(Situation now, StreamAssignment stream, List<Peer> current) {
        List<PeerId> wanted = stream.replicas().members();
        List<PeerId> retiring = current.stream()
                .map(Peer::id)
                .filter(id -> stream.replicas().healing().get(id) == Healing.RETIRING)
                .toList();
        Predicate<PeerId> isMember =
                id -> current.stream().anyMatch(peer -> peer.id().equals(id));
        // One that can't be filled must not hold up another's removal: only its predecessor goes with it.
        boolean isRemoval = current.stream()
                .anyMatch(peer -> !wanted.contains(peer.id())
                        && !retiring.contains(peer.id())
                        && successor(peer.id(), wanted, isMember).isEmpty());
        Optional<Peer> entering = isRemoval
                ? Optional.empty()
                : wanted.stream()
                        .filter(id -> !isMember.test(id) && now.live().contains(id.node()))
                        .flatMap(id -> peer(now, id).stream())
                        .findFirst();
        List<Peer> next = new ArrayList<>(current);
        next.removeIf(peer -> !wanted.contains(peer.id())
                && !retiring.contains(peer.id())
                && !waitsForSuccessor(peer.id(), wanted, isMember, entering));
        entering.ifPresent(next::add);
        // Never fewer copies than before: one goes with each that comes, and the rest once nobody is to come any more.
        boolean isComplete = wanted.stream().allMatch(isMember);
        // Ratis refuses a change that replaces half of the members: a group of two grows first.
        boolean isSwap = entering.isPresent() && current.size() > 2;
        if (isSwap || isComplete && !isRemoval) {
            // One that is away, or was another store of its node, first: the others could be no majority with it.
            retiring.stream()
                    .filter(id -> !id.equals(now.self()))
                    .min(Comparator.comparing(
                            id -> now.live().contains(id.node()) && now.image().isMember(id)))
                    .ifPresent(id -> next.removeIf(peer -> peer.id().equals(id)));
        }
        return next.equals(current) ? Optional.empty() : Optional.of(next);
    }

    /** A lost incarnation keeps its place until the new one can take it: four members would survive no more than three. */
    private static boolean waitsForSuccessor(
            PeerId old, List<PeerId> wanted, Predicate<PeerId> isMember, Optional<Peer> entering) {
        return successor(old, wanted, isMember)
                .filter(id -> entering.filter(peer -> peer.id().equals(id)).isEmpty())
                .isPresent();
    }

    private static Optional<PeerId> successor(PeerId old, List<PeerId> wanted, Predicate<PeerId> isMember) {
        return wanted.stream()
                .filter(id -> id.node().equals(old.node()) && !isMember.test(id))
                .findFirst();
    }

    private static Optional<Peer> peer(Situation now, PeerId id) {
        return Optional.ofNullable(now.image().nodes().get(id.node()))
                .map(NodeEntry::raft)
                .filter(raft -> raft.id().equals(id))
                .map(raft -> new Peer(id, raft.address(), Peer.Kind.VOTER));
    }
}
