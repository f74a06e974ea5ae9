package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the reconciler needs to know of streams' groups; whoever builds the node implements it. The meta thread calls. */
public interface StreamHosting {
    /**
     * How to run this node's member of the stream's group, and with it of all others in that group.
     *
     * @param initialMembers the group's members with their addresses; empty for a member that joins a running group
     */
    GroupSpec<? extends Command, ?, ?> specFor(StreamAssignment stream, List<Peer> initialMembers);

    /** The member runs. */
    void started(StreamAssignment stream, Group<?, ?> group);

    /**
     * Completes once the stream's leader, which is here, has applied to its log what is wanted at that revision; fails where
     * it isn't here (any more).
     */
    CompletableFuture<?> applied(int stream, long wantedRevision);

    /**
     * Has the stream's former group, which this node leads and which goes on with others, forget it. Completes once that is
     * committed.
     */
    CompletableFuture<?> drop(GroupId group, int stream);

    /** Has the stream's former group, which this node leads, serve it no longer. Completes once that is committed. */
    CompletableFuture<?> release(GroupId former, int stream);

    /** The member is about to stop, or to be destroyed. */
    void stopped(GroupId group);
}
