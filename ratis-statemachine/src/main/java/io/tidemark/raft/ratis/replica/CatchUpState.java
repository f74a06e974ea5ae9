package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.ratis.log.AppliedPosition;

/**
 * Whether a member has caught up with its group since it was opened. Once it has, load doesn't take that back: only a failure
 * does. Any thread.
 */
public final class CatchUpState {
    /** What was committed at the last tick: under load, a follower never has all that is committed by now. */
    private long goal = Long.MAX_VALUE;

    private boolean isCleared;
    private boolean hasFailed;

    /** @param leaderCommit the last entry that a leader has called committed; -1 for none */
    public synchronized boolean isCleared(Leadership now, AppliedPosition applied, long leaderCommit) {
        // A new leader knows what is committed only once an entry of its own term is.
        boolean follows = now.role() == Leadership.Role.FOLLOWER && leaderCommit >= 0 && applied.term() == now.term();
        isCleared |= now.isLeader() || (follows && applied.index() >= Math.min(goal, leaderCommit));
        return isCleared;
    }

    /** Called about once a second. */
    public synchronized void tick(long leaderCommit) {
        goal = leaderCommit < 0 ? Long.MAX_VALUE : leaderCommit;
    }

    /** The member is down, and has to catch up anew. */
    public synchronized void failed() {
        goal = Long.MAX_VALUE;
        isCleared = false;
        hasFailed = true;
    }

    public synchronized boolean hasEverFailed() {
        return hasFailed;
    }
}
