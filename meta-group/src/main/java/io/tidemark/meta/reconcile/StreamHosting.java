package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The reconciler's interface to the stream groups, implemented by the node's wiring. Called on the meta thread. */
public interface StreamHosting {
    /**
     * The spec for this node's member of the stream's group, which also hosts all other streams in that group.
     *
     * @param initialMembers the group's members with their addresses; empty for a member that joins a running group
     */
    GroupSpec<? extends Command, ?, ?> specFor(StreamAssignment stream, List<Peer> initialMembers);

    /** Called when the member has started. */
    void started(StreamAssignment stream, Group<?, ?> group);

    /**
     * Completes once the stream's local leader has applied the desired state of that revision to its log; fails if this
     * node isn't the leader (any more).
     */
    CompletableFuture<?> applied(int stream, long wantedRevision);

    /**
     * Drops the stream from its former group, which this node leads and which continues with other streams. Completes
     * on commit.
     */
    CompletableFuture<?> drop(GroupId group, int stream);

    /** Makes the stream's former group, which this node leads, stop serving the stream. Completes on commit. */
    CompletableFuture<?> release(GroupId former, int stream);

    /** Called before the member is stopped or destroyed. */
    void stopped(GroupId group);
}
