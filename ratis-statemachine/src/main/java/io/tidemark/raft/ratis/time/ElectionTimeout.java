package io.tidemark.raft.ratis.time;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long an election takes, from this node's fsync latency and from votes that arrived too late. With a
 * shorter timeout, candidates give up before their votes arrive, or all campaign at once. Thread-safe.
 */
public final class ElectionTimeout {
    /** The candidate and then the voter each sync a file and its directory. */
    private static final int SYNCS_IN_A_ROW = 4;

    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final long LATE_VOTE_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long lastSyncNanos;

    /** The faster of the last two syncs, so that a single slow sync doesn't delay failover. */
    private long syncNanos;

    private long lateVoteNanos;
    private long lateVoteAtNanos;

    public synchronized void synced(long nanos) {
        syncNanos = Math.min(nanos, lastSyncNanos);
        lastSyncNanos = nanos;
    }

    /**
     * Records the latency of a vote that arrived while the group still had no leader, which indicates a slow voter or
     * network.
     */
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
