package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What elections need of this node's disk. */
public interface VoteStore {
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

    /** Throws if the group's member lacks the state that its log would follow: it takes no entry and no part in elections. */
    default void checkHasStartingState(GroupId group) throws IOException {}

    /**
     * Throws if the group's member may have forgotten a later term than this leader's.
     *
     * @param proof asks that leader to {@link #proveTerm}
     */
    default void checkMayFollow(GroupId group, long term, Supplier<CompletableFuture<Long>> proof) throws IOException {}

    /** Whether the group's member vouches that it has seen no later term than this one. */
    default boolean vouchesFor(GroupId group, long term) {
        return true;
    }

    /** The term in which this node leads the group, once a majority has confirmed that; else -1. Never fails. */
    default CompletableFuture<Long> proveTerm(GroupId group) {
        return CompletableFuture.completedFuture(-1L);
    }

    /** Throws where the group's member may not vote for itself. */
    default void checkMayStand(GroupId group) throws IOException {
        checkHasStartingState(group);
        if (!needsAllVoters(group)) {
            checkMayVote(group);
        }
    }
}
