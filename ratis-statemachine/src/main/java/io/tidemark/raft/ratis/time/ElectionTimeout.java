package io.tidemark.raft.ratis.time;

import java.util.concurrent.TimeUnit;

/**
 * How long an election takes, by this node's syncs and by votes that came too late. With timeouts shorter than that, candidates
 * give up before their votes arrive, or all stand at once. Any thread.
 */
public final class ElectionTimeout {
    /** Candidate and voter each sync a file and its directory, one after the other. */
    private static final int SYNCS_IN_A_ROW = 4;

    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final long LATE_VOTE_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long lastSyncNanos;

    /** The quicker one of the last two: a single slow sync delays no failover. */
    private long syncNanos;

    private long lateVoteNanos;
    private long lateVoteAtNanos;

    public synchronized void synced(long nanos) {
        syncNanos = Math.min(nanos, lastSyncNanos);
        lastSyncNanos = nanos;
    }

    /** A vote came so long after it was asked for, and the group still has no leader: the voter or the network is slow. */
    public synchronized void lateVote(long nanos, long nowNanos) {
        if (nanos >= lateVoteNanos(nowNanos)) {
            lateVoteNanos = nanos;
            lateVoteAtNanos = nowNanos;
        }
    }

    private long lateVoteNanos(long nowNanos) {
        return nowNanos - lateVoteAtNanos < LATE_VOTE_COUNTS_NANOS ? lateVoteNanos : 0;
    }

    public synchronized long millis(long nowNanos) {
        long voteNanos = lateVoteNanos(nowNanos);
        return TimeUnit.NANOSECONDS.toMillis(Math.min(MAX_NANOS, Math.max(SYNCS_IN_A_ROW * syncNanos, voteNanos)));
    }
}
