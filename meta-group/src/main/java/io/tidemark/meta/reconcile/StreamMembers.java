package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas.Phase;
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
 * A pure function that plans the membership changes of a stream group that this node leads. The Raft configuration
 * converges to the image, one change at a time, and each committed change is reported to the meta group.
 */
final class StreamMembers {
    private StreamMembers() {}

    /** @param current the members in the committed configuration */
    static List<Step> steps(PlanInput now, StreamAssignment stream, List<Peer> current) {
        List<Step> steps = new ArrayList<>();
        Set<PeerId> ids = current.stream().map(Peer::id).collect(Collectors.toSet());
        stream.replicas().recovery().forEach((peer, phase) -> {
            boolean removed = (phase == Phase.REMOVING || phase == Phase.RETIRING) && !ids.contains(peer);
            boolean takenIn = (phase == Phase.STAGING || phase == Phase.JOINING) && ids.contains(peer);
            // A node that was removed from the cluster will never report that it dropped its replica.
            boolean isGone = !now.image().isMember(peer)
                    && (phase == Phase.RETIRED
                            || phase == Phase.REMOVED && now.image().featureLevel() >= 7);
            if (removed || takenIn || isGone) {
                steps.add(new Step.AdvanceRecovery(stream, peer));
            }
        });
        if (stream.replicas().isDiverted()) {
            // A peer that is to return may be dropping its replica, and rejoins only after that.
            boolean isDropping = stream.replicas().destination().stream()
                    .anyMatch(peer -> stream.replicas().recovery().get(peer) == Phase.RETIRED);
            return steps.isEmpty() && !isDropping ? List.of(new Step.ReportHalted(stream)) : steps;
        }
        next(now, stream, current)
                .ifPresentOrElse(
                        wanted -> steps.add(new Step.ChangeMembers(stream.group(), current, wanted)),
                        () -> handOver(now, stream, current).ifPresent(steps::add));
        return steps;
    }

    /** A leader that must leave the group is removed by its successor. */
    private static Optional<Step> handOver(PlanInput now, StreamAssignment stream, List<Peer> current) {
        Phase phase = stream.replicas().recovery().get(now.self());
        if (phase != Phase.RETIRING && phase != Phase.REMOVING) {
            return Optional.empty();
        }
        return current.stream()
                .map(Peer::id)
                .filter(id ->
                        stream.replicas().members().contains(id) && now.live().contains(id.node()))
                .findFirst()
                .map(id -> new Step.TransferLeadership(stream.group(), id));
    }

    /** Adds or removes one voter. */
    private static Optional<List<Peer>> next(PlanInput now, StreamAssignment stream, List<Peer> current) {
        List<PeerId> wanted = stream.replicas().members();
        List<PeerId> members = current.stream().map(Peer::id).toList();
        Predicate<PeerId> isRetiring = id -> stream.replicas().recovery().get(id) == Phase.RETIRING;
        // A running member may be needed while another one is down. Then its successor is added first, or it stays for
        // now.
        List<PeerId> running =
                members.stream().filter(id -> runs(now, stream, id)).toList();
        boolean hasSpare = 2 * (running.size() - 1) > members.size() - 1;
        Predicate<PeerId> mayLeave = id -> !id.equals(now.self()) && (hasSpare || !running.contains(id));
        // Remove a lost or corrupt replica first: it counts against the quorum, and must not wait for a replica that
        // can't catch up.
        Optional<PeerId> leaving = members.stream()
                .filter(id -> !wanted.contains(id) && !isRetiring.test(id))
                .filter(mayLeave)
                .findFirst();
        // A healthy replica leaves after its successor has joined, so the count never drops and never rests at an even
        // number.
        boolean hasOneMore = members.size() > Math.max(2, wanted.size()) && members.size() % 2 == 0;
        if (leaving.isEmpty() && (hasOneMore || members.containsAll(wanted))) {
            // Prefer a member that is down or is a former store of its node: with it, the others might have no quorum.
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

    /**
     * A node that was removed from the cluster may still run its replicas; a corrupt replica or a former store doesn't
     * run.
     */
    private static boolean runs(PlanInput now, StreamAssignment stream, PeerId id) {
        boolean isSound =
                now.image().isMember(id) && stream.replicas().recovery().get(id) != Phase.REMOVING;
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
