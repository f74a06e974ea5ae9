package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.leader.Placement;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A pure function that computes the steps from this node's actual state to the desired state, in order of priority. */
final class GroupPlan {
    /** The move that replaces nodes which have left the cluster. */
    static final Move.MoveTarget REPLACE_LOST = new Move.MoveTarget(Move.Cause.WHOLE_GROUP, "");

    private GroupPlan() {}

    /** Empty if there is nothing to do. Steps for different groups are independent. */
    static List<Step> steps(PlanInput now) {
        List<Step> steps = new ArrayList<>();
        Set<GroupId> explained = new HashSet<>();
        for (Collection<StreamAssignment> streams : now.image().streams().groups()) {
            explained.add(streams.iterator().next().group());
            group(now, streams, steps);
        }
        for (StreamAssignment stream : now.image().streams().unsettled()) {
            if (stream.releasedAt() > 0 && now.led().containsKey(stream.group())) {
                steps.add(new Step.ReportApplied(stream.id(), stream.number(), stream.releasedAt()));
            }
            GroupId former = stream.replicas().former();
            if (former != null) {
                move(now, stream, former, explained.add(former), steps);
            }
        }
        Set<GroupId> inUse = Set.copyOf(explained);
        for (Tombstone tombstone : now.image().tombstones().values()) {
            if (inUse.contains(tombstone.group())) {
                if (now.led().containsKey(tombstone.group())) {
                    steps.add(new Step.Drop(tombstone));
                }
            } else if (explained.add(tombstone.group())) {
                tombstone(now, tombstone, steps);
            }
        }
        now.running().stream()
                .filter(group -> !explained.contains(group))
                .sorted(Comparator.comparing(GroupId::toString))
                .forEach(group -> steps.add(new Step.Stop(group)));
        if (now.upToDate() && now.image().revision() > 0) {
            now.onDisk().stream()
                    .filter(group -> !explained.contains(group))
                    .sorted(Comparator.comparing(GroupId::toString))
                    .forEach(group -> steps.add(new Step.KeepUnknown(group)));
        }
        if (now.meta().leads()) {
            meta(now, steps);
        }
        return steps;
    }

    private static void group(PlanInput now, Collection<StreamAssignment> streams, List<Step> steps) {
        StreamAssignment any = streams.iterator().next();
        ReplicaPlan.step(now, any).ifPresent(steps::add);
        if (any.peers().contains(now.self()) && any.replicas().hasLostMajority()) {
            streams.forEach(stream -> steps.add(new Step.WarnLost(stream)));
        }
        List<Peer> members = now.led().get(any.group());
        if (members != null) {
            steps.addAll(StreamMembers.steps(now, any, members));
        }
    }

    /**
     * Plans for a stream that moves to its own group. The former group releases the stream, and is kept until all
     * initial members of the new group have its data.
     *
     * @param isLast whether no other stream is in the former group
     */
    private static void move(PlanInput now, StreamAssignment stream, GroupId former, boolean isLast, List<Step> steps) {
        if (now.led().containsKey(former)) {
            steps.add(new Step.Release(stream, former));
        }
        if (now.whole().contains(stream.group())) {
            steps.add(new Step.ReportSettled(stream.id()));
        }
        if (isLast && now.onDisk().contains(former) && !now.damaged().contains(former)) {
            Replicas initialMembers = Replicas.bootstrap(
                    stream.replicas().initialMembers(), stream.replicas().revision());
            ReplicaPlan.step(now, stream.in(former, initialMembers)).ifPresent(steps::add);
        }
    }

    private static void tombstone(PlanInput now, Tombstone tombstone, List<Step> steps) {
        if (!tombstone.remaining().contains(now.self())) {
            return;
        }
        boolean here = now.onDisk().contains(tombstone.group()) || now.running().contains(tombstone.group());
        steps.add(
                here
                        ? new Step.Destroy(tombstone.id(), tombstone.group())
                        : new Step.Report(tombstone.id(), tombstone.group()));
    }

    /**
     * A leader that must leave is removed by its successor, because Ratis would close it while it may still be applying
     * entries.
     */
    private static Step changeMeta(PlanInput now, List<Peer> wanted) {
        if (wanted.stream().anyMatch(member -> member.id().equals(now.self()))) {
            return new Step.ChangeMembers(now.meta().id(), now.meta().members(), wanted);
        }
        Peer successor = wanted.stream()
                .filter(member -> member.kind() == Peer.Kind.VOTER)
                .min(Comparator.comparing(
                        member -> !now.live().contains(member.id().node())))
                .orElseThrow();
        return new Step.TransferLeadership(now.meta().id(), successor.id());
    }

    private static void meta(PlanInput now, List<Step> steps) {
        MetaMembership.next(now.meta().members(), now.image().nodes(), now.live())
                .or(() -> MetaMembership.withoutAbsent(
                        now.meta().members(), now.meta().absent(), now.live()))
                .ifPresent(wanted -> steps.add(changeMeta(now, wanted)));
        for (NodeEntry node : now.image().nodes().values()) {
            boolean votes = now.meta().members().stream()
                    .anyMatch(member -> member.id().equals(node.raft().id()) && member.kind() == Peer.Kind.VOTER);
            if (votes != (node.raft().kind() == Peer.Kind.VOTER)) {
                steps.add(new Step.RecordKind(node.with(votes ? Peer.Kind.VOTER : Peer.Kind.LISTENER)));
            }
        }
        for (Collection<StreamAssignment> streams : now.image().streams().groups()) {
            StreamAssignment stream = streams.iterator().next();
            boolean hasLost =
                    stream.peers().stream().anyMatch(peer -> !now.image().isMember(peer));
            if (hasLost
                    && !stream.replicas().hasLostMajority()
                    && !stream.replicas().areMembersChanging()
                    && !now.image().recoveries().pending().containsKey(stream.group())
                    && Placement.change(
                                    now.image(), now.staying(), stream, stream.config(), REPLACE_LOST, "", now.policy())
                            .isPresent()) {
                steps.add(new Step.PlaceAgain(stream));
            }
        }
        int common = now.image().nodes().values().stream()
                .mapToInt(NodeEntry::featureLevel)
                .min()
                .orElse(0);
        if (common > now.image().featureLevel()) {
            steps.add(new Step.RaiseFeatureLevel(common));
        }
    }
}
