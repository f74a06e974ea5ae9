package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Recovery;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done with this node's copy of a stream: a pure function.
 *
 * <p>A copy that is lost or damaged never comes back under its peer id while the others may still count on it. So it is
 * reported, and dropped only when the image, known to be no older than the leader's, says that the others have taken the
 * peer out: from there only this node's own word leads on.
 */
final class ReplicaPlan {
    private ReplicaPlan() {}

    static Optional<Step> step(PlanInput now, StreamAssignment stream) {
        GroupId group = stream.group();
        Replicas replicas = stream.replicas();
        @Nullable Recovery phase = replicas.recovery().get(now.self());
        boolean damaged = now.damaged().contains(group);
        boolean wanted = replicas.peers().contains(now.self()) || phase == Recovery.RETIRING;
        if (now.running().contains(group)) {
            boolean stays = wanted && !damaged && phase != Recovery.REMOVED && phase != Recovery.RETIRED;
            return stays ? Optional.empty() : Optional.of(new Step.Stop(group));
        }
        boolean held = now.onDisk().contains(group);
        boolean founds = isInitialMember(now.self(), replicas) && (replicas.former() != null || !replicas.hasTakenIn());
        if (phase == Recovery.RETIRED || phase == Recovery.RETIRING && (damaged || !held && !founds)) {
            return phase == Recovery.RETIRED && now.upToDate() ? Optional.of(new Step.Leave(stream)) : Optional.empty();
        }
        if (!wanted || !now.upToDate() && (!held || phase == Recovery.REMOVED)) {
            return Optional.empty();
        }
        if (phase == Recovery.REMOVED) {
            return Optional.of(new Step.Leave(stream));
        }
        boolean lacksContent = !held && founds && phase == null && !hasFormer(now, replicas);
        if (damaged || lacksContent || !held && !founds && phase != Recovery.STAGING && phase != Recovery.JOINING) {
            return phase == Recovery.REMOVING ? Optional.empty() : Optional.of(damaged(now.self(), stream));
        }
        if (!held && replicas.hasLostMajority()) {
            return Optional.empty(); // nobody could fill it
        }
        return initialMembers(now, stream, held).map(initialMembers -> new Step.Start(stream, initialMembers));
    }

    private static Step damaged(PeerId self, StreamAssignment stream) {
        return stream.replicas()
                .refuseRepair(self, stream.replicas().revision())
                .<Step>map(reason -> new Step.SayDamaged(stream, reason))
                .orElseGet(() -> new Step.ReportDamaged(stream));
    }

    /** Whether this node has the group that a founder takes the stream's content from. */
    private static boolean hasFormer(PlanInput now, Replicas replicas) {
        GroupId former = replicas.former();
        return former == null || now.onDisk().contains(former) && !now.damaged().contains(former);
    }

    /** One that is to leave helps to form the group all the same: the others may be no majority without it. */
    private static boolean isInitialMember(PeerId self, Replicas replicas) {
        Recovery phase = replicas.recovery().get(self);
        return replicas.initialMembers().contains(self) && (phase == null || phase == Recovery.RETIRING);
    }

    /**
     * Those who formed the group, for one of them, with the addresses of their nodes; none for a member that is staged.
     * One whose node is gone has no address: what is on disk is recovered without it, but no group is formed around it.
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
