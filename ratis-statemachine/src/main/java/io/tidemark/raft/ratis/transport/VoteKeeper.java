package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import java.io.IOException;

/** What elections need of this node's disk. */
public interface VoteKeeper {
    /**
     * Makes durable which term a group's member is in and whom it voted for: that must not be forgotten once others know it.
     */
    void keep(GroupId group) throws IOException;

    /** Whether another member may have this node's ones lead instead of it. */
    default boolean mayTakeOver() {
        return true;
    }

    /** Throws where the group's member may lack what it has acknowledged: it neither votes nor stands then. */
    default void checkMayVote(GroupId group) throws IOException {}
}
