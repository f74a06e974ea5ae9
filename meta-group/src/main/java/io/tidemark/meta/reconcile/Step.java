package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.List;

/** One action that brings this node, or a group that it leads, closer to the desired state. */
sealed interface Step {
    /**
     * Start this node's member of the stream's group.
     *
     * @param initialMembers all the group's members, or empty if this one joins a running group
     */
    record Start(StreamAssignment stream, List<Peer> initialMembers) implements Step {}

    /** This node isn't a member (any more): stop the group and keep its data. */
    record Stop(GroupId group) implements Step {}

    /** The stream was deleted: destroy its data, then report. */
    record Destroy(StreamId stream, GroupId group) implements Step {}

    /** The stream was deleted and this node holds none of its data: report that. */
    record Report(StreamId stream, GroupId group) implements Step {}

    /**
     * The stream was deleted, and its group, which this node leads, continues with other streams: drop the stream from
     * the group.
     */
    record Drop(Tombstone stream) implements Step {}

    /** The stream has its own group now: make the former group, which this node leads, stop serving it. */
    record Release(StreamAssignment stream, GroupId former) implements Step {}

    /** Report that all initial members of the stream's own group, which this node leads, have the stream's data. */
    record ReportSettled(StreamId stream) implements Step {}

    /** The image doesn't account for this group's data: keep it and log a warning. */
    record KeepUnknown(GroupId group) implements Step {}

    /** This node's replica of the stream is lost or corrupt: request its recovery. */
    record ReportDamaged(StreamAssignment stream) implements Step {}

    /** The replica is lost or corrupt but can't be recovered now: log a warning. */
    record WarnDamaged(StreamAssignment stream, String reason) implements Step {}

    /** The others have removed this peer from the stream's group: drop its replica, then report. */
    record Leave(StreamAssignment stream) implements Step {}

    /** Report that the current phase of the peer's recovery is done. */
    record AdvanceRecovery(StreamAssignment stream, PeerId peer) implements Step {}

    /**
     * Report that the stream's diverted move has halted: the image matches the members of its group, which this node
     * leads.
     */
    record ReportHalted(StreamAssignment stream) implements Step {}

    /**
     * This node leads a stream that released subjects: report once its log has applied the desired state of that
     * revision.
     */
    record ReportApplied(StreamId stream, int number, long wantedRevision) implements Step {}

    /** Too many of the stream's replicas are lost: it stays down, and a warning is logged. */
    record WarnLost(StreamAssignment stream) implements Step {}

    /** Change the members of a group that this node leads. */
    record ChangeMembers(GroupId group, List<Peer> expected, List<Peer> wanted) implements Step {}

    /** A node that hosted the stream was removed from the cluster, and another node can replace it. */
    record PlaceAgain(StreamAssignment stream) implements Step {}

    /** This node leads a group that it must leave: transfer the leadership. */
    record TransferLeadership(GroupId group, PeerId successor) implements Step {}

    /** The image and the meta group's Raft configuration disagree on whether the node votes: update the image. */
    record RecordKind(NodeEntry node) implements Step {}

    /** Raise the feature level to one that every node supports. */
    record RaiseFeatureLevel(int level) implements Step {}
}
