package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes votes durable, and tells the transport whether the state of this node's disk lets a member take part in
 * elections.
 */
public interface VoteStore {
    /** Makes the member's term and vote durable. They must not be lost once other nodes know them. */
    void syncTermAndVote(GroupId group) throws IOException;

    /** Whether this node's members may accept leadership from another member. */
    default boolean mayTakeOver() {
        return true;
    }

    /** Throws if the group's member may lack entries that it has acknowledged. */
    default void checkMayVote(GroupId group) throws IOException {}

    /**
     * Whether the group's member knows of at most two voters. Each of them then has all committed entries, so a stale
     * copy can't elect a leader that lacks any. The candidate makes this decision, because a stale copy doesn't know
     * how its group has changed since.
     */
    default boolean needsAllVoters(GroupId group) {
        return false;
    }

    /**
     * Throws if the group's member lacks the state that precedes its log. Such a member accepts no entries and takes no
     * part in elections.
     */
    default void checkHasStartingState(GroupId group) throws IOException {}

    /**
     * Throws if the group's member may have forgotten a later term than this leader's.
     *
     * @param proof asks that leader to {@link #proveTerm}
     */
    default void checkMayFollow(GroupId group, long term, Supplier<CompletableFuture<Long>> proof) throws IOException {}

    /** Whether the group's member can guarantee that it has seen no later term than this one. */
    default boolean vouchesFor(GroupId group, long term) {
        return true;
    }

    /**
     * The term in which this node leads the group, once a majority has confirmed it; otherwise -1. The future never
     * fails.
     */
    default CompletableFuture<Long> proveTerm(GroupId group) {
        return CompletableFuture.completedFuture(-1L);
    }

    /** Throws if the group's member may not vote for itself. */
    default void checkMayCampaign(GroupId group) throws IOException {
        checkHasStartingState(group);
        if (!needsAllVoters(group)) {
            checkMayVote(group);
        }
    }
}
