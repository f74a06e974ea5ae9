package io.tidemark.raft.ratis.log;

import java.util.concurrent.TimeUnit;

/** When the store is to be flushed: until then the logs keep their entries, and a start applies them again. One thread at a time. */
public final class FlushSchedule {
    private static final long AT_BYTES = 64 << 20;

    /** A start after a crash applies them again, however small they are. */
    private static final long AT_ENTRIES = 20_000;

    private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Behind a burst, so much of a log isn't left on the disk for a minute. */
    private static final long AFTER_BURST_BYTES = 16 << 20;

    /** A burst has ended once less than this is applied between two looks. */
    private static final long CALM_BYTES = 256 << 10;

    private long flushedAtNanos;
    private long bytesAtFlush;
    private long bytesAtLook;

    public FlushSchedule(long nowNanos) {
        flushedAtNanos = nowNanos;
    }

    /**
     * Asked about once a second.
     *
     * @param entries applied and not flushed
     * @param heldBytes what the store holds in memory only
     * @param appliedBytes of all entries that were ever applied
     */
    public boolean isDue(long entries, long heldBytes, long appliedBytes, long nowNanos) {
        boolean isCalm = appliedBytes - bytesAtLook < CALM_BYTES;
        bytesAtLook = appliedBytes;
        boolean isMuch = heldBytes > AT_BYTES || appliedBytes - bytesAtFlush > (isCalm ? AFTER_BURST_BYTES : AT_BYTES);
        return entries > AT_ENTRIES || entries > 0 && (isMuch || nowNanos - flushedAtNanos > AFTER_NANOS);
    }

    /** @param appliedBytes as they were when the flush began */
    public void flushed(long appliedBytes, long nowNanos) {
        bytesAtFlush = appliedBytes;
        flushedAtNanos = nowNanos;
    }
}
