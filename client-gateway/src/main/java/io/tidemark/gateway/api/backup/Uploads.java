package io.tidemark.gateway.api.backup;

import io.tidemark.gateway.api.request.FreeStorage;
import io.tidemark.gateway.backup.RestoreMemory;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks and limits the resources that running restores use on this node: disk space for their uploads, and heap.
 * Thread-safe.
 */
public final class Uploads {
    /** A backup may be somewhat larger than its stream: it also holds consumers, and possibly deleted messages. */
    private static final long SPARE_BYTES = 1 << 20;

    private static final int SPARE_SHARE = 4;

    private final FreeStorage room;
    private final RestoreMemory memory = new RestoreMemory(Runtime.getRuntime().maxMemory() / 4);

    // Guarded by this.
    private final Map<String, Long> byAccount = new HashMap<>();
    private long total;

    public Uploads(FreeStorage room) {
        this.room = room;
    }

    RestoreMemory memory() {
        return memory;
    }

    /** Counts the additional bytes, or returns the error for the limit that they would exceed. */
    Optional<Rejected> add(String account, StreamConfig stream, long bytes) {
        FreeStorage.Free free = room.free(account, stream);
        synchronized (this) {
            if (!fits(byAccount.getOrDefault(account, 0L) + bytes, free.accountBytes())) {
                return Optional.of(JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED.rejected());
            }
            if (!fits(total + bytes, free.nodeBytes())) {
                return Optional.of(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected());
            }
            byAccount.merge(account, bytes, Long::sum);
            total += bytes;
            return Optional.empty();
        }
    }

    private static boolean fits(long bytes, long freeBytes) {
        return bytes - SPARE_BYTES - freeBytes / SPARE_SHARE <= freeBytes;
    }

    /** Releases the bytes of an upload whose file was deleted. */
    synchronized void remove(String account, long bytes) {
        byAccount.computeIfPresent(account, (name, held) -> held == bytes ? null : held - bytes);
        total -= bytes;
    }
}
