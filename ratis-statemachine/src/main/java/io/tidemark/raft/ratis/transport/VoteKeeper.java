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

    /** Throws where the group's member may lack what it has acknowledged. */
    default void checkMayVote(GroupId group) throws IOException {}

    /**
     * Whether the group's member knows of at most two voters. Each of them holds all that was committed, so an older copy can't
     * elect one that lacks anything. It is the candidate that says so: a copy doesn't know how its group has changed since.
     */
    default boolean needsAllVoters(GroupId group) {
        return false;
    }

    /** Throws where the group's member may not vote for itself. */
    default void checkMayStand(GroupId group) throws IOException {
        if (!needsAllVoters(group)) {
            checkMayVote(group);
        }
    }
}
