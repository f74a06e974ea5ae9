package io.tidemark.stream.state;

import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.command.StreamEffect;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a group that have received a command since the group started. A stream is loaded from the tables on
 * its first command, so idle streams cost nothing at startup. The block and subject caches of all streams share one
 * size limit; above the limit, the least recently used stream drops its caches. Owned by the apply thread.
 */
final class OpenStreams {
    private final int maxRemoved;
    private final long maxCachedBytes;
    private final Map<Integer, ReplicatedStream> streams = new HashMap<>();

    /** Each stream's cache size in bytes after its last command, least recently used first. */
    private final Map<Integer, Long> cached = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedBytes;

    OpenStreams(int maxRemoved, long maxCachedBytes) {
        this.maxRemoved = maxRemoved;
        this.maxCachedBytes = maxCachedBytes;
    }

    /** Returns null if the stream is unknown or has left the group. */
    @Nullable
    ReplicatedStream find(int number, Reads reads) {
        ReplicatedStream stream = streams.get(number);
        if (stream == null && !GroupSplit.isDone(reads, number)) {
            stream = ReplicatedStream.open(number, maxRemoved, reads);
            if (stream != null) {
                streams.put(number, stream);
            }
        }
        return stream;
    }

    void create(int number, Configure command, ApplyVersion rules, WriteBatch batch, List<StreamEffect> effects) {
        streams.put(number, ReplicatedStream.create(number, maxRemoved, command, rules, batch, effects));
    }

    /** Updates the cache accounting after a command. This stream keeps its caches, which have their own limits. */
    void used(int number, ReplicatedStream stream) {
        long bytes = stream.cachedBytes();
        cachedBytes += bytes - Objects.requireNonNullElse(cached.put(number, bytes), 0L);
        while (cachedBytes > maxCachedBytes && cached.size() > 1) {
            int eldest = cached.keySet().iterator().next();
            Objects.requireNonNull(streams.get(eldest)).dropCaches();
            uncount(eldest);
        }
    }

    void remove(int number) {
        streams.remove(number);
        uncount(number);
    }

    private void uncount(int number) {
        cachedBytes -= Objects.requireNonNullElse(cached.remove(number), 0L);
    }

    void clear() {
        streams.clear();
        cached.clear();
        cachedBytes = 0;
    }
}
