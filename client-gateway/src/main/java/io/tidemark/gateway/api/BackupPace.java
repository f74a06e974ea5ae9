package io.tidemark.gateway.api;

/** Lets a backup rest between its pages while its stream is busy, so that publishers keep nine tenths of their rate. */
final class BackupPace {
    private static final int REST_PER_WORK = 12;
    /** A page that took long has mostly waited for its client. */
    private static final long MAX_REST_NANOS = 500_000_000L;
    /** A stream is busy from one message in this time on. */
    private static final long BUSY_GAP_NANOS = 2_000_000L;

    private long lastSequence;
    private long lookedAtNanos;

    BackupPace(long lastSequence, long nowNanos) {
        this.lastSequence = lastSequence;
        lookedAtNanos = nowNanos;
    }

    /** How long to rest behind a page, at whose reading the stream ended with {@code sequence}. */
    long restNanos(long sequence, long begunAtNanos, long nowNanos) {
        boolean isBusy = sequence - lastSequence > (nowNanos - lookedAtNanos) / BUSY_GAP_NANOS;
        lastSequence = sequence;
        lookedAtNanos = nowNanos;
        return isBusy ? Math.min(MAX_REST_NANOS, REST_PER_WORK * (nowNanos - begunAtNanos)) : 0;
    }
}
