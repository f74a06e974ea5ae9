package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.List;

/** One thing to do so that this node, or a group that it leads, is closer to what it should be. */
sealed interface Step {
    /**
     * Run this node's member of the stream's group.
     *
     * @param initialMembers all its members, or none where this one joins a running group
     */
    record Start(StreamAssignment stream, List<Peer> initialMembers) implements Step {}

    /** This node isn't a member (any more): stop, and keep what is there. */
    record Stop(GroupId group) implements Step {}

    /** The stream was deleted: destroy its data, then report. */
    record Destroy(StreamId stream, GroupId group) implements Step {}

    /** The stream was deleted, and there is nothing of it here. */
    record Report(StreamId stream, GroupId group) implements Step {}

    /** The stream was deleted, and its group, which this node leads, goes on with others: have it forget the stream. */
    record Drop(Tombstone stream) implements Step {}

    /** The stream has a group of its own now: have its former one, which this node leads, serve it no longer. */
    record Release(StreamAssignment stream, GroupId former) implements Step {}

    /** The stream's own group, which this node leads, has all of it on all founders. */
    record ReportSettled(StreamId stream) implements Step {}

    /** Nothing in the image explains this group's data: leave it alone, and say so. */
    record KeepUnknown(GroupId group) implements Step {}

    /** This node's copy of the stream is lost or damaged: have it repaired. */
    record ReportDamaged(StreamAssignment stream) implements Step {}

    /** The same, and it can't be repaired now. */
    record SayDamaged(StreamAssignment stream, String reason) implements Step {}

    /** The others have taken this peer out of the stream's group: drop its copy, then say so. */
    record Leave(StreamAssignment stream) implements Step {}

    /** The present step of the peer's repair is done. */
    record AdvanceRecovery(StreamAssignment stream, PeerId peer) implements Step {}

    /** The stream's move was diverted, and the image shows who the members of its group are, which this node leads. */
    record ReportHalted(StreamAssignment stream) implements Step {}

    /** This node leads a stream that gave up subjects: say so once its log has applied what was wanted then. */
    record ReportApplied(StreamId stream, int number, long wantedRevision) implements Step {}

    /** Too many copies of the stream are lost: it stays down, and this is said. */
    record SayLost(StreamAssignment stream) implements Step {}

    /** Change the members of a group that this node leads. */
    record ChangeMembers(GroupId group, List<Peer> expected, List<Peer> wanted) implements Step {}

    /** A node that carried the stream was removed from the cluster, and another one can take its place. */
    record PlaceAgain(StreamAssignment stream) implements Step {}

    /** This node leads a group that it is to leave: another member is to lead it. */
    record HandOver(GroupId group, PeerId successor) implements Step {}

    /** The image says otherwise than the meta group's configuration whether the node votes. */
    record RecordKind(NodeEntry node) implements Step {}

    /** Every node knows this level. */
    record RaiseFeatureLevel(int level) implements Step {}
}
