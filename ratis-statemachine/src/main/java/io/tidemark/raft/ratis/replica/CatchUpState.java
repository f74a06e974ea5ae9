package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.ratis.log.AppliedPosition;

/**
 * Tracks whether a member has caught up with its group since it was opened. Once the member has caught up, only a
 * failure resets the state; lag under load does not. Thread-safe.
 */
public final class CatchUpState {
    /** The commit index at the last tick. Under load, a follower never reaches the current commit index. */
    private long goal = Long.MAX_VALUE;

    private boolean hasCaughtUp;
    private boolean hasFailed;

    /** @param leaderCommit the last commit index received from a leader; -1 for none */
    public synchronized boolean hasCaughtUp(Leadership now, AppliedPosition applied, long leaderCommit) {
        // A new leader knows the commit index only after an entry of its own term has committed.
        boolean follows = now.role() == Leadership.Role.FOLLOWER && leaderCommit >= 0 && applied.term() == now.term();
        hasCaughtUp |= now.isLeader() || (follows && applied.index() >= Math.min(goal, leaderCommit));
        return hasCaughtUp;
    }

    /** Called about once a second. */
    public synchronized void tick(long leaderCommit) {
        goal = leaderCommit < 0 ? Long.MAX_VALUE : leaderCommit;
    }

    /** Records that the member is down and must catch up again. */
    public synchronized void failed() {
        goal = Long.MAX_VALUE;
        hasCaughtUp = false;
        hasFailed = true;
    }

    public synchronized boolean hasEverFailed() {
        return hasFailed;
    }
}
