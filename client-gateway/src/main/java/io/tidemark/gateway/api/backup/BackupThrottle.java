package io.tidemark.gateway.api.backup;

/** Pauses a backup between pages while its stream is busy, so that publishers keep 90% of their throughput. */
final class BackupThrottle {
    /** A backup may use {@code 1/SHARE} of the node's total CPU time. */
    private static final int SHARE = 12;
    /** Caps the pause, because a slow page has mostly been waiting for the client. */
    private static final long MAX_REST_NANOS = 500_000_000L;
    /** A stream is busy if it receives more than one message per this interval. */
    private static final long BUSY_GAP_NANOS = 2_000_000L;

    private final int restPerWork;
    private long lastSequence;
    private long lookedAtNanos;

    BackupThrottle(int processors, long lastSequence, long nowNanos) {
        restPerWork = Math.max(0, SHARE / processors - 1);
        this.lastSequence = lastSequence;
        lookedAtNanos = nowNanos;
    }

    /**
     * Returns how long to pause after a page. {@code sequence} is the stream's last sequence when the page was read.
     */
    long restNanos(long sequence, long begunAtNanos, long nowNanos) {
        boolean isBusy = sequence - lastSequence > (nowNanos - lookedAtNanos) / BUSY_GAP_NANOS;
        lastSequence = sequence;
        lookedAtNanos = nowNanos;
        return isBusy ? Math.min(MAX_REST_NANOS, restPerWork * (nowNanos - begunAtNanos)) : 0;
    }
}
