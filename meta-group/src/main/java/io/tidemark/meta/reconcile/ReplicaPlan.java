package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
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
            boolean stays = wanted && !damaged && phase != Phase.REMOVED && phase != Phase.RETIRED;
            return stays ? Optional.empty() : Optional.of(new Step.Stop(group));
        }
        boolean held = now.onDisk().contains(group);
        boolean founds =
                isInitialMember(now.self(), replicas) && (replicas.former() != null || !replicas.hasAddedMembers());
        if (phase == Phase.RETIRED || phase == Phase.RETIRING && (damaged || !held && !founds)) {
            return phase == Phase.RETIRED && now.upToDate() ? Optional.of(new Step.Leave(stream)) : Optional.empty();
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
        if (!held && replicas.hasLostMajority()) {
            return Optional.empty(); // no quorum is left to catch it up
        }
        return initialMembers(now, stream, held).map(initialMembers -> new Step.Start(stream, initialMembers));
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

    /** A peer that is leaving still helps to bootstrap the group, because the others may have no quorum without it. */
    private static boolean isInitialMember(PeerId self, Replicas replicas) {
        Phase phase = replicas.recovery().get(self);
        return replicas.initialMembers().contains(self) && (phase == null || phase == Phase.RETIRING);
    }

    /**
     * For an initial member, the group's initial members with their nodes' addresses; an empty list for a staged
     * member. If one's node has left the cluster, it has no address: data on disk is then recovered without the list,
     * but no new group is bootstrapped.
     */
    private static Optional<List<Peer>> initialMembers(PlanInput now, StreamAssignment stream, boolean held) {
        if (!isInitialMember(now.self(), stream.replicas())) {
            return Optional.of(List.of());
        }
        List<Peer> initialMembers = new ArrayList<>();
        for (PeerId id : stream.replicas().initialMembers()) {
            NodeEntry node = now.image().nodes().get(id.node());
            if (node == null) {
                return held ? Optional.of(List.of()) : Optional.empty();
            }
            initialMembers.add(new Peer(id, node.raft().address(), Peer.Kind.VOTER));
        }
        return Optional.of(initialMembers);
    }
}
