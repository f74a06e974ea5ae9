package io.tidemark.stream.model.config;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig.Storage;

/**
 * A node's storage limits.
 *
 * @param memoryBytes for all memory streams together; {@link Long#MAX_VALUE} means unlimited
 * @param fileBytes likewise for all file streams
 */
public record StoreLimits(long memoryBytes, long fileBytes) {
    public static final StoreLimits UNLIMITED = new StoreLimits(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The limit for a storage type. */
    public long bytes(Storage storage) {
        return switch (storage) {
            case MEMORY -> memoryBytes;
            case FILE -> fileBytes;
        };
    }

    /** The error for a reservation that exceeds the limit of a storage type. */
    public static Rejected exceeded(Storage storage) {
        return Rejected.of(
                switch (storage) {
                    case MEMORY -> JetStreamApiError.MEMORY_RESOURCES_EXCEEDED;
                    case FILE -> JetStreamApiError.STORAGE_RESOURCES_EXCEEDED;
                });
    }
}
