package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas.Recovery;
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
    static List<Step> steps(PlanInput now, StreamAssignment stream, List<Peer> current) {
        List<Step> steps = new ArrayList<>();
        Set<PeerId> ids = current.stream().map(Peer::id).collect(Collectors.toSet());
        stream.replicas().recovery().forEach((peer, phase) -> {
            boolean removed = (phase == Recovery.REMOVING || phase == Recovery.RETIRING) && !ids.contains(peer);
            boolean takenIn = (phase == Recovery.STAGING || phase == Recovery.JOINING) && ids.contains(peer);
            // A node that was removed from the cluster drops nothing any more.
            boolean isGone = phase == Recovery.RETIRED && !now.image().isMember(peer);
            if (removed || takenIn || isGone) {
                steps.add(new Step.AdvanceRecovery(stream, peer));
            }
        });
        if (stream.replicas().isDiverted()) {
            // A peer that is wanted back may be dropping its copy: it comes in again only once that is done.
            boolean isDropping = stream.replicas().destination().stream()
                    .anyMatch(peer -> stream.replicas().recovery().get(peer) == Recovery.RETIRED);
            return steps.isEmpty() && !isDropping ? List.of(new Step.ReportHalted(stream)) : steps;
        }
        next(now, stream, current)
                .ifPresentOrElse(
                        wanted -> steps.add(new Step.ChangeMembers(stream.group(), current, wanted)),
                        () -> handOver(now, stream, current).ifPresent(steps::add));
        return steps;
    }

    /** A leader that is to leave the group is taken out by its successor. */
    private static Optional<Step> handOver(PlanInput now, StreamAssignment stream, List<Peer> current) {
        Recovery phase = stream.replicas().recovery().get(now.self());
        if (phase != Recovery.RETIRING && phase != Recovery.REMOVING) {
            return Optional.empty();
        }
        return current.stream()
                .map(Peer::id)
                .filter(id ->
                        stream.replicas().members().contains(id) && now.live().contains(id.node()))
                .findFirst()
                .map(id -> new Step.HandOver(stream.group(), id));
    }

    /** One voter comes or goes. */
    private static Optional<List<Peer>> next(PlanInput now, StreamAssignment stream, List<Peer> current) {
        List<PeerId> wanted = stream.replicas().members();
        List<PeerId> members = current.stream().map(Peer::id).toList();
        Predicate<PeerId> isRetiring = id -> stream.replicas().recovery().get(id) == Recovery.RETIRING;
        // A member that runs may be needed while another one is down: then its successor comes first, or it stays for
        // now.
        List<PeerId> running =
                members.stream().filter(id -> runs(now, stream, id)).toList();
        boolean hasSpare = 2 * (running.size() - 1) > members.size() - 1;
        Predicate<PeerId> mayLeave = id -> !id.equals(now.self()) && (hasSpare || !running.contains(id));
        // A lost or damaged copy first: it counts against the majority, and one that can't be filled must not hold it
        // up.
        Optional<PeerId> leaving = members.stream()
                .filter(id -> !wanted.contains(id) && !isRetiring.test(id))
                .filter(mayLeave)
                .findFirst();
        // A sound copy goes after its successor has come: never fewer copies than before, and no rest at an even
        // number.
        boolean hasOneMore = members.size() > Math.max(2, wanted.size()) && members.size() % 2 == 0;
        if (leaving.isEmpty() && (hasOneMore || members.containsAll(wanted))) {
            // One that is away, or was another store of its node, first: the others could be no majority with it.
            leaving = members.stream()
                    .filter(isRetiring.and(mayLeave))
                    .min(Comparator.comparing(
                            id -> now.live().contains(id.node()) && now.image().isMember(id)));
        }
        List<Peer> next = new ArrayList<>(current);
        leaving.ifPresentOrElse(
                id -> next.removeIf(peer -> peer.id().equals(id)),
                () -> wanted.stream()
                        .filter(id -> !members.contains(id) && now.live().contains(id.node()))
                        .flatMap(id -> peer(now, id).stream())
                        .findFirst()
                        .ifPresent(next::add));
        return next.equals(current) ? Optional.empty() : Optional.of(next);
    }

    /** A node that was removed from the cluster may still run its replicas; a damaged copy or a former store doesn't. */
    private static boolean runs(PlanInput now, StreamAssignment stream, PeerId id) {
        boolean isSound =
                now.image().isMember(id) && stream.replicas().recovery().get(id) != Recovery.REMOVING;
        return now.live().contains(id.node())
                && (isSound || !now.image().nodes().containsKey(id.node()));
    }

    private static Optional<Peer> peer(PlanInput now, PeerId id) {
        return Optional.ofNullable(now.image().nodes().get(id.node()))
                .map(NodeEntry::raft)
                .filter(raft -> raft.id().equals(id))
                .map(raft -> new Peer(id, raft.address(), Peer.Kind.VOTER));
    }
}
