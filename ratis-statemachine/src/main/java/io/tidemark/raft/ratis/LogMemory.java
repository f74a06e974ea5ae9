package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds what all logs of this node keep in memory. An idle one keeps next to nothing; where the others are too much together,
 * the largest ones let go of what is on the disk. One thread at a time.
 */
final class LogMemory {
    private static final Logger LOG = LoggerFactory.getLogger(LogMemory.class);
    private static final long IDLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The logs' entries in memory may take the heap's size divided by this. */
    private static final int SHARE = 8;

    /** One log's, and since when it has had no new entry. */
    private static final class Cached {
        private final LogCache cache;
        private long lastIndex = -1;
        private long sinceNanos;
        private long bytes;

        Cached(LogCache cache) {
            this.cache = cache;
        }

        void look(long nowNanos) {
            long last = cache.lastIndex();
            if (last != lastIndex) {
                lastIndex = last;
                sinceNanos = nowNanos;
            }
            bytes = cache.bytes();
            if (bytes > 0 && nowNanos - sinceNanos > IDLE_AFTER_NANOS) {
                cache.release();
            }
        }
    }

    private final Map<GroupId, RatisGroup<?, ?, ?>> groups;
    private final RatisCalls calls;
    private final long maxBytes;
    private final Map<GroupId, Cached> logs = new HashMap<>();
    private boolean isUnknown;

    /** @param groups the members that run on this node; only read here */
    LogMemory(Map<GroupId, RatisGroup<?, ?, ?>> groups, RatisCalls calls) {
        this.groups = groups;
        this.calls = calls;
        maxBytes = Runtime.getRuntime().maxMemory() / SHARE;
    }

    void look(long nowNanos) {
        if (isUnknown) {
            return;
        }
        logs.keySet().retainAll(groups.keySet());
        for (RatisGroup<?, ?, ?> group : groups.values()) {
            // Ratis would open the log of a division that has none yet.
            Division division = group.machine().logThread() == null ? null : calls.division(group.id());
            if (division != null) {
                Cached log = logs.compute(group.id(), (id, known) -> known(known, division.getRaftLog()));
                if (log != null) {
                    log.look(nowNanos);
                }
            }
        }
        bound();
    }

    private @Nullable Cached known(@Nullable Cached known, RaftLog log) {
        if (known != null && known.cache.isOf(log)) {
            return known;
        }
        try {
            return new Cached(LogCache.of(log));
        } catch (RuntimeException e) {
            isUnknown = true;
            LOG.warn("logs keep their entries in memory", e);
            return null;
        }
    }

    private void bound() {
        long bytes = logs.values().stream().mapToLong(log -> log.bytes).sum();
        if (bytes <= maxBytes) {
            return;
        }
        List<Cached> largest = logs.values().stream()
                .sorted(Comparator.comparingLong((Cached log) -> log.bytes).reversed())
                .toList();
        for (Cached log : largest) {
            log.cache.release();
            bytes -= log.bytes;
            if (bytes <= maxBytes) {
                return;
            }
        }
    }
}
