package io.tidemark.raft.ratis.transport;

/**
 * When a follower gets its entries. One that answered after a majority had the entry wasn't needed for it, so the next small ones
 * wait a moment for each other: they share a request and a sync. Where the quicker follower stalls, this one answers first, and
 * waits no more. Owned by the feed's lane.
 */
final class SpareFollowerBatching {
    /** Also the longest delay of an entry whose quicker follower has stalled. */
    static final long WAIT_MILLIS = 10;

    /** Fewer than a follower may lack and still be current. */
    private static final int MAX_ENTRIES = 10;
    /** An entry of this size costs more than its request. */
    private static final int MAX_ENTRY_BYTES = 8 << 10;

    private final Runnable startTimer;
    private boolean isSpare;
    private boolean isTimed;
    private boolean isDue;

    /** @param startTimer has {@link #timeIsUp} called after {@link #WAIT_MILLIS} */
    SpareFollowerBatching(Runnable startTimer) {
        this.startTimer = startTimer;
    }

    /** The follower has written entries; {@code wasSpare}: a majority had them before. */
    void answered(boolean wasSpare) {
        isSpare = wasSpare;
    }

    /** Whether so many entries wait for more; the newest has that size. */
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
