package io.tidemark.storage.rocks;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The resource settings of a {@link RocksStore}.
 *
 * @param blockCacheBytes the cache for reads, including index blocks, plus {@code writeBufferBytes}. RocksDB charges
 *     unflushed writes to the cache, so without space for both, writes would evict everything that reads need
 * @param writeBufferBytes the memory for unflushed writes, across all tables
 * @param backgroundJobs the number of flush and compaction threads
 * @param nativeLibraryDirectory contains RocksDB's native library under the name that it has in its jar; if null, the
 *     library is loaded from the JVM's library path, or else unpacked from the jar
 */
public record RocksOptions(
        long blockCacheBytes,
        long writeBufferBytes,
        int backgroundJobs,
        @Nullable Path nativeLibraryDirectory) {
    private static final long WRITE_BUFFER_BYTES = 64L << 20;
    private static final long READ_CACHE_BYTES_MIN = 32L << 20;

    /** Defaults that scale with the machine or container, based on the heap limit and the processor count. */
    public static RocksOptions defaults() {
        Runtime machine = Runtime.getRuntime();
        return forMachine(machine.maxMemory(), machine.availableProcessors());
    }

    static RocksOptions forMachine(long heapBytes, int processors) {
        long readCacheBytes = Math.max(READ_CACHE_BYTES_MIN, heapBytes / 8);
        // One job flushes; RocksDB runs more than one compaction only when writes are about to stall.
        int jobs = Math.max(3, Math.min(8, processors));
        return new RocksOptions(WRITE_BUFFER_BYTES + readCacheBytes, WRITE_BUFFER_BYTES, jobs, null);
    }

    /**
     * Limits the write buffer on a small disk. After a full disk, RocksDB resumes only when the size of a write buffer
     * is free, so the disk's reserve must be larger than that.
     */
    public RocksOptions onDiskOf(long totalBytes) {
        long fitting = totalBytes <= 0 ? writeBufferBytes : Math.min(writeBufferBytes, totalBytes / 16);
        return new RocksOptions(blockCacheBytes, fitting, backgroundJobs, nativeLibraryDirectory);
    }

    public RocksOptions withNativeLibraryDirectory(Path directory) {
        return new RocksOptions(blockCacheBytes, writeBufferBytes, backgroundJobs, directory);
    }
}
