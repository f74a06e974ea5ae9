package io.tidemark.gateway.api.backup;

/** Lets a backup rest between its pages while its stream is busy, so that publishers keep nine tenths of their rate. */
final class BackupThrottle {
    /** A backup takes one part in so many of a node's processors. */
    private static final int SHARE = 12;
    /** A page that took long has mostly waited for its client. */
    private static final long MAX_REST_NANOS = 500_000_000L;
    /** A stream is busy from one message in this time on. */
    private static final long BUSY_GAP_NANOS = 2_000_000L;

    private final int restPerWork;
    private long lastSequence;
    private long lookedAtNanos;

    BackupThrottle(int processors, long lastSequence, long nowNanos) {
        restPerWork = Math.max(0, SHARE / processors - 1);
        this.lastSequence = lastSequence;
        lookedAtNanos = nowNanos;
    }

    /** How long to rest behind a page, at whose reading the stream ended with {@code sequence}. */
    long restNanos(long sequence, long begunAtNanos, long nowNanos) {
        boolean isBusy = sequence - lastSequence > (nowNanos - lookedAtNanos) / BUSY_GAP_NANOS;
        lastSequence = sequence;
        lookedAtNanos = nowNanos;
        return isBusy ? Math.min(MAX_REST_NANOS, restPerWork * (nowNanos - begunAtNanos)) : 0;
    }
}
