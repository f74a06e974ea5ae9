package io.tidemark.raft.ratis.disk;

import io.tidemark.raft.PeerId;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a leader's own disk has stalled. Ratis commits only entries that the leader has written itself, and
 * heartbeats continue without the disk, so the group would be blocked for the whole stall even though all other members
 * work. Used by one thread at a time.
 */
public final class DiskStallDetector {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A voter other than the leader, and the last entry that it has written. */
    public record Follower(PeerId peer, long matchIndex) {}

    private long flushIndex = -1;
    private long sinceNanos;
    private boolean behind;

    /**
     * The follower that should take over. Null while the leader's disk keeps up, or if the other voters don't form a
     * majority without the leader. The timeout restarts after each non-null result.
     *
     * @param flushed the last index that the leader has written itself
     */
    public @Nullable Follower successor(long flushed, List<Follower> followers, long nowNanos) {
        List<Follower> foremost = foremostFirst(followers);
        int majority = (followers.size() + 1) / 2 + 1;
        boolean isBehind =
                foremost.size() >= majority && foremost.get(majority - 1).matchIndex() > flushed;
        if (!isBehind || !behind || flushed != flushIndex) {
            behind = isBehind;
            flushIndex = flushed;
            sinceNanos = nowNanos;
            return null;
        }
        if (nowNanos - sinceNanos < TIMEOUT_NANOS) {
            return null;
        }
        sinceNanos = nowNanos;
        return foremost.get(0);
    }

    public static List<Follower> foremostFirst(List<Follower> followers) {
        return followers.stream()
                .sorted(Comparator.comparingLong(Follower::matchIndex).reversed())
                .toList();
    }
}
