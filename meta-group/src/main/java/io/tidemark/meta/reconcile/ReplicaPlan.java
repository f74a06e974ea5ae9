package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A pure function that decides the next step for this node's replica of a stream.
 *
 * <p>A lost or corrupt replica must never rejoin under its peer id while the others may still rely on it. So it is
 * reported first. It is dropped only when an image that has caught up with the leader's shows that the others have
 * removed the peer; from that phase, only this node's own report advances the recovery.
 */
final class ReplicaPlan {
    private ReplicaPlan() {}

    static Optional<Step> step(PlanInput now, StreamAssignment stream) {
        GroupId group = stream.group();
        Replicas replicas = stream.replicas();
        @Nullable Phase phase = replicas.recovery().get(now.self());
        boolean damaged = now.damaged().contains(group);
        boolean wanted = replicas.peers().contains(now.self()) || phase == Phase.RETIRING;
        if (now.running().contains(group)) {
            boolean stays =
                    wanted && !damaged && phase != Phase.REMOVED && phase != Phase.RETIRED && phase != Phase.EXCLUDED;
            return stays ? Optional.empty() : Optional.of(new Step.Stop(group));
        }
        if (phase == Phase.EXCLUDED) {
            boolean isNeeded = !now.upToDate()
                    || !now.image().isMember(now.self())
                    || now.image().recoveries().pending().containsKey(group);
            return isNeeded ? Optional.empty() : Optional.of(new Step.Leave(stream));
        }
        boolean held = now.onDisk().contains(group);
        boolean founds = replicas.mayBootstrap(now.self());
        if (phase == Phase.RETIRED || phase == Phase.RETIRING && (damaged || !held && !founds)) {
            return phase == Phase.RETIRED && now.upToDate() && !mayBeLastCopy(now, replicas)
                    ? Optional.of(new Step.Leave(stream))
                    : Optional.empty();
        }
        if (!wanted || !now.upToDate() && (!held || phase == Phase.REMOVED)) {
            return Optional.empty();
        }
        if (phase == Phase.REMOVED) {
            return Optional.of(new Step.Leave(stream));
        }
        boolean lacksContent = !held && founds && phase == null && !hasFormer(now, replicas);
        if (damaged || lacksContent || !held && !founds && phase != Phase.STAGING && phase != Phase.JOINING) {
            return phase == Phase.REMOVING ? Optional.empty() : Optional.of(damaged(now.self(), stream));
        }
        if (!held && (replicas.hasLostMajority() || !now.image().isMember(now.self()))) {
            return Optional.empty(); // no quorum is left to catch it up
        }
        return Optional.of(new Step.Start(stream, initialMembers(now, replicas)));
    }

    /** While all peers are away, an operator may need the outdated replica for a backup. */
    private static boolean mayBeLastCopy(PlanInput now, Replicas replicas) {
        return replicas.peers().stream().noneMatch(peer -> now.live().contains(peer.node()));
    }

    private static Step damaged(PeerId self, StreamAssignment stream) {
        return stream.replicas()
                .refuseRepair(self, stream.replicas().revision())
                .<Step>map(reason -> new Step.WarnDamaged(stream, reason))
                .orElseGet(() -> new Step.ReportDamaged(stream));
    }

    /** Whether this node has the former group from which an initial member seeds the stream. */
    private static boolean hasFormer(PlanInput now, Replicas replicas) {
        GroupId former = replicas.former();
        return former == null || now.onDisk().contains(former) && !now.damaged().contains(former);
    }

    /**
     * For an initial member, the group's initial members with their nodes' addresses; an empty list for a staged member.
     * A node that has left the cluster has no address and gets this node's, which refuses requests for other peers.
     */
    private static List<Peer> initialMembers(PlanInput now, Replicas replicas) {
        NodeEntry own = now.image().nodes().get(now.self().node());
        if (own == null || !replicas.isInitialMember(now.self())) {
            return List.of();
        }
        return replicas.initialMembers().stream()
                .map(id -> new Peer(
                        id,
                        now.image().nodes().getOrDefault(id.node(), own).raft().address(),
                        Peer.Kind.VOTER))
                .toList();
    }
}
