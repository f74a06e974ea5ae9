package io.tidemark.raft.ratis;

import com.google.protobuf.ByteString;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.log.LastErasure;
import io.tidemark.raft.ratis.log.RatisSettings;
import io.tidemark.raft.ratis.proto.EntryHeader;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes erased messages out of the Raft logs. Ratis purges only whole, closed segments, preserves the last entries,
 * and has no API to close a segment. The leader therefore appends entries of zeros until every replica can purge
 * everything before them. Used by one thread.
 */
final class LogPadding {
    private static final Logger LOG = LoggerFactory.getLogger(LogPadding.class);

    /** Older builds interpret an entry without commands as the start of a replica comparison. */
    private static final int FEATURE_LEVEL = 7;

    private static final int LARGE_BYTES = 256 << 10;
    private static final int LARGE_ENTRIES = RatisSettings.SEGMENT_BYTES_MAX / LARGE_BYTES + 1;
    private static final int SMALL_ENTRIES = RatisSettings.PRESERVED_ENTRIES + 1;
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The groups that were padded within the last {@code PAUSE_NANOS}. */
    private final Map<GroupId, Long> paddedAtNanos = new HashMap<>();

    /** Pads the log of at most one group that needs it. */
    void check(Collection<RatisGroup<?, ?, ?>> groups, long nowNanos) {
        paddedAtNanos.values().removeIf(at -> nowNanos - at > PAUSE_NANOS);
        for (RatisGroup<?, ?, ?> group : groups) {
            LastErasure erased = group.machine().erased();
            if (erased.needsPadding()
                    && group.leadership().isLeader()
                    && group.featureLevel() >= FEATURE_LEVEL
                    && paddedAtNanos.putIfAbsent(group.id(), nowNanos) == null) {
                pad(group, erased.index());
                return;
            }
        }
    }

    private static void pad(RatisGroup<?, ?, ?> group, long erasedIndex) {
        append(group, LARGE_ENTRIES, padding(LARGE_BYTES).build())
                .thenCompose(done -> append(group, SMALL_ENTRIES, padding(1).build()))
                .thenCompose(done ->
                        append(group, 1, padding(1).setPaddedIndex(erasedIndex).build()))
                .exceptionally(failure -> {
                    LOG.debug("the log is padded again later group={} cause={}", group.id(), failure.toString());
                    return null;
                });
    }

    private static EntryHeader.Builder padding(int bytes) {
        return EntryHeader.newBuilder().setPadding(ByteString.copyFrom(new byte[bytes]));
    }

    private static CompletableFuture<Void> append(RatisGroup<?, ?, ?> group, int count, EntryHeader padding) {
        return CompletableFuture.allOf(Stream.generate(() -> group.proposeWithoutCommands(padding))
                .limit(count)
                .toArray(CompletableFuture<?>[]::new));
    }
}
