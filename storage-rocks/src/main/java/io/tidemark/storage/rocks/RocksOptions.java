package io.tidemark.storage.rocks;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link RocksStore} may use.
 *
 * @param blockCacheBytes for what is read, index blocks included, and for {@code writeBufferBytes}: RocksDB charges what is
 *     written and not flushed to the cache, so without room for both, writes would drive out all that reads need
 * @param writeBufferBytes for what is written and not flushed, over all tables
 * @param backgroundJobs threads that flush and compact
 * @param nativeLibraryDirectory holds RocksDB's native library under the name it has in its jar; null: taken from the
 *     JVM's library path, or else unpacked from the jar
 */
public record RocksOptions(
        long blockCacheBytes,
        long writeBufferBytes,
        int backgroundJobs,
        @Nullable Path nativeLibraryDirectory) {
    private static final long WRITE_BUFFER_BYTES = 64L << 20;
    private static final long READ_CACHE_BYTES_MIN = 32L << 20;

    /** Follows the machine, or the container, by way of the heap's limit. */
    public static RocksOptions defaults() {
        Runtime machine = Runtime.getRuntime();
        return forMachine(machine.maxMemory(), machine.availableProcessors());
    }

    static RocksOptions forMachine(long heapBytes, int processors) {
        long readCacheBytes = Math.max(READ_CACHE_BYTES_MIN, heapBytes / 8);
        // One of them flushes; RocksDB runs more than one compaction only when writes are about to stall.
        int jobs = Math.max(3, Math.min(8, processors));
        return new RocksOptions(WRITE_BUFFER_BYTES + readCacheBytes, WRITE_BUFFER_BYTES, jobs, null);
    }

    /** After a full disk RocksDB goes on only once a write buffer's size is free: a small disk's reserve must be more than that. */
    public RocksOptions onDiskOf(long totalBytes) {
        long fitting = totalBytes <= 0 ? writeBufferBytes : Math.min(writeBufferBytes, totalBytes / 16);
        return new RocksOptions(blockCacheBytes, fitting, backgroundJobs, nativeLibraryDirectory);
    }

    public RocksOptions withNativeLibraryDirectory(Path directory) {
        return new RocksOptions(blockCacheBytes, writeBufferBytes, backgroundJobs, directory);
    }
}
