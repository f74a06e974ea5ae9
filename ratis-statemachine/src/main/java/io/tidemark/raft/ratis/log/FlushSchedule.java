package io.tidemark.raft.ratis.log;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to flush the store. Until a flush, the logs keep their entries and a restart replays them. Used by one
 * thread at a time.
 */
public final class FlushSchedule {
    private static final long AT_BYTES = 64 << 20;

    /** Bounds the number of entries that are replayed after a crash, however small they are. */
    private static final long AT_ENTRIES = 20_000;

    private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** After a burst, flush immediately if more than this is unflushed, so that the log can be purged. */
    private static final long AFTER_BURST_BYTES = 16 << 20;

    /** A burst is over once less than this is applied between two checks. */
    private static final long CALM_BYTES = 256 << 10;

    private long flushedAtNanos;
    private long bytesAtFlush;
    private long bytesAtLook;

    public FlushSchedule(long nowNanos) {
        flushedAtNanos = nowNanos;
    }

    /**
     * Called about once a second.
     *
     * @param entries the number of entries that are applied but not flushed
     * @param heldBytes the store's unflushed bytes
     * @param appliedBytes the total size of all entries applied so far
     */
    public boolean isDue(long entries, long heldBytes, long appliedBytes, long nowNanos) {
        boolean isCalm = appliedBytes - bytesAtLook < CALM_BYTES;
        bytesAtLook = appliedBytes;
        boolean isMuch = heldBytes > AT_BYTES || appliedBytes - bytesAtFlush > (isCalm ? AFTER_BURST_BYTES : AT_BYTES);
        return entries > AT_ENTRIES || entries > 0 && (isMuch || nowNanos - flushedAtNanos > AFTER_NANOS);
    }

    /** @param appliedBytes the total when the flush began */
    public void flushed(long appliedBytes, long nowNanos) {
        bytesAtFlush = appliedBytes;
        flushedAtNanos = nowNanos;
    }
}
