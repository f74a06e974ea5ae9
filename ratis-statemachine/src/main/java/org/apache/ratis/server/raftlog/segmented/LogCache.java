package org.apache.ratis.server.raftlog.segmented;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a log keeps in memory. Ratis (3.3.0) keeps those of the segment that is being written, however long nobody
 * needs them, and lets go of finished segments only while others are written. One thread at a time.
 */
public final class LogCache {
    /** Below this size, freeing the open segment's entries isn't worth a new segment. */
    private static final int SMALL_BYTES = 64 << 10;

    private final SegmentedRaftLog log;
    private final SegmentedRaftLogCache segments;
    private final SegmentedRaftLogWorker worker;

    private LogCache(SegmentedRaftLog log) {
        this.log = log;
        segments = log.getRaftLogCache();
        worker = new LogWorker(log).ratis;
    }

    /** Throws where this version of Ratis is built in another way. */
    public static LogCache of(RaftLog log) {
        return new LogCache((SegmentedRaftLog) log);
    }

    public boolean isOf(RaftLog other) {
        return log.equals(other);
    }

    /** The last entry; it tells whether the log is in use. */
    public long lastIndex() {
        return segments.getEndIndex();
    }

    /** The size of all entries in memory. */
    public long bytes() {
        long bytes = 0;
        for (LogSegment segment = first(); segment != null; segment = next(segment)) {
            bytes += segment.getTotalCacheSize();
        }
        return bytes;
    }

    /**
     * Lets go of the entries in finished files, and has the file finished that is being written: its entries go the next time.
     * Whoever needs one later reads the file.
     */
    public void release() {
        try (AutoCloseableLock held = log.writeLock()) {
            if (held == null || !log.isOpened()) {
                return;
            }
            LogSegment open = segments.getOpenSegment();
            if (open != null && open.numOfEntries() > 0 && open.getTotalCacheSize() > SMALL_BYTES) {
                segments.rollOpenSegment(true);
                worker.rollLogSegment(open);
            }
            for (LogSegment segment = first(); segment != null; segment = next(segment)) {
                if (!segment.isOpen() && segment.getEndIndex() <= worker.getSafeCacheEvictIndex()) {
                    segment.evictCache();
                }
            }
        }
    }

    private @Nullable LogSegment first() {
        long start = segments.getStartIndex();
        return start == RaftLog.INVALID_LOG_INDEX ? null : segments.getSegment(start);
    }

    private @Nullable LogSegment next(LogSegment segment) {
        // The one that is being written is the last.
        return segment.isOpen() ? null : segments.getSegment(segment.getEndIndex() + 1);
    }
}
