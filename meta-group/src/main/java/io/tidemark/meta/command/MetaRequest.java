package io.tidemark.meta.command;

import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;

/** What one node's member of the meta group asks another's. */
public sealed interface MetaRequest {
    /**
     * To the leader: propose this. A create without peers is placed there.
     *
     * @param asker name of the node whose client asks
     */
    record Propose(MetaCommand command, String asker) implements MetaRequest {}

    /** To the node that leads the group: hand it over. */
    record StepDown(GroupId group, Successor wanted) implements MetaRequest {}

    /** To the leader: this node's member is damaged and doesn't run. Answer once the group counts on it no longer. */
    record Dismiss(PeerId peer) implements MetaRequest {}

    /** To any node: answer once its image has this revision. */
    record AwaitRevision(long revision) implements MetaRequest {}

    /** To the leader: the revision as of now. */
    record CurrentRevision() implements MetaRequest {}
}
