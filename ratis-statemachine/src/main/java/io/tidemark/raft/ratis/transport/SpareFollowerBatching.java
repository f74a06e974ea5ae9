package io.tidemark.raft.ratis.transport;

/**
 * Batches entries for a follower that the quorum doesn't need. A follower is spare if it acknowledged an entry after a
 * majority already had it. Small entries for a spare follower are delayed briefly, so that they share a request and an
 * fsync. If the faster follower stalls, this one answers first and is no longer delayed. Owned by the appender's
 * ordered executor.
 */
final class SpareFollowerBatching {
    /** Also the longest delay that an entry suffers when the faster follower stalls. */
    static final long WAIT_MILLIS = 10;

    /** Below the lag at which a follower no longer counts as current. */
    private static final int MAX_ENTRIES = 10;
    /** An entry of this size costs more than the request that carries it. */
    private static final int MAX_ENTRY_BYTES = 8 << 10;

    private final Runnable startTimer;
    private boolean isSpare;
    private boolean isTimed;
    private boolean isDue;

    /** @param startTimer schedules a call of {@link #timeIsUp} after {@link #WAIT_MILLIS} */
    SpareFollowerBatching(Runnable startTimer) {
        this.startTimer = startTimer;
    }

    /** Records that the follower has written entries; {@code wasSpare} is true if a majority had them first. */
    void answered(boolean wasSpare) {
        isSpare = wasSpare;
    }

    /** Whether to delay the pending entries, given their number and the size of the newest. */
    boolean holdsBack(long entries, int bytes) {
        if (!isSpare || isDue || entries >= MAX_ENTRIES || bytes >= MAX_ENTRY_BYTES) {
            isDue = false;
            return false;
        }
        if (!isTimed) {
            isTimed = true;
            startTimer.run();
        }
        return true;
    }

    void timeIsUp(boolean hasEntries) {
        isTimed = false;
        isDue = hasEntries;
    }
}
