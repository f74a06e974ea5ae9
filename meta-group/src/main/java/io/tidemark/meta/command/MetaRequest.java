package io.tidemark.meta.command;

import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;

/** A request from one meta group member to another. */
public sealed interface MetaRequest {
    /**
     * Asks the leader to propose the command. The leader chooses the placement for a create without peers.
     *
     * @param asker name of the node that should lead the stream if the command places it: for a new stream the node of the requesting client, for an update the present leader
     */
    record Propose(MetaCommand command, String asker) implements MetaRequest {}

    /** Asks the group's leader to transfer its leadership. */
    record StepDown(GroupId group, Successor wanted) implements MetaRequest {}

    /**
     * Asks the leader to remove a member that is corrupt and not running. Answered once the group no longer relies on
     * that member.
     */
    record Dismiss(PeerId peer) implements MetaRequest {}

    /** Asks any node to answer once its image has this revision. */
    record AwaitRevision(long revision) implements MetaRequest {}

    /** Asks the leader for the current revision. */
    record CurrentRevision() implements MetaRequest {}
}
