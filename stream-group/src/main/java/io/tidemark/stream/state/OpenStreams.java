package io.tidemark.stream.state;

import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.command.StreamEffect;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a group that commands have named since its start. A stream is read from the tables when the first one comes,
 * so a start costs nothing for those that are quiet. Their caches of blocks and subjects have one bound together: beyond it,
 * the stream that was used longest ago gives its own up. Owned by the apply thread.
 */
final class OpenStreams {
    private final int maxRemoved;
    private final long maxCachedBytes;
    private final Map<Integer, ReplicatedStream> streams = new HashMap<>();

    /** What each stream's caches held after its last command, in the order of these commands. */
    private final Map<Integer, Long> cached = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedBytes;

    OpenStreams(int maxRemoved, long maxCachedBytes) {
        this.maxRemoved = maxRemoved;
        this.maxCachedBytes = maxCachedBytes;
    }

    /** Null where the group doesn't know the stream, or it has left. */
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

    void create(int number, Configure command, WriteBatch batch, List<StreamEffect> effects) {
        streams.put(number, ReplicatedStream.create(number, maxRemoved, command, batch, effects));
    }

    /** The stream has applied a command. It keeps its caches, which have bounds of their own. */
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
