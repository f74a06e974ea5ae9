package io.tidemark.raft.ratis.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves disk space for acks, deletions and elections, which must keep working on a full disk because deletions free
 * space. New messages are rejected while free space is low. If other files use up the remaining space too, the reserve
 * file is deleted.
 */
public final class DiskReserve {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    private static final long FILE_BYTES_MAX = 32L << 20;
    private static final long FILE_BYTES_MIN = 2L << 20;
    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * Larger than the store's write buffer: after a flush fails for lack of space, RocksDB rejects writes until that
     * much is free.
     */
    private static final long GROWN_BYTES_MAX = 96L << 20;

    private final Path file;
    private final FileStore store;
    private final Disk disk;
    private final long fileBytes;

    /** The file's final size. The file grows by one chunk per check, so that startup doesn't wait for it. */
    private final long grownBytes;

    private volatile boolean full;
    private volatile long freeBytes;

    public DiskReserve(Path directory, Disk disk) throws IOException {
        file = directory.resolve("reserve");
        this.disk = disk;
        store = Files.getFileStore(directory);
        freeBytes = disk.freeBytes(store);
        fileBytes = Math.max(FILE_BYTES_MIN, Math.min(FILE_BYTES_MAX, store.getTotalSpace() / 16));
        grownBytes = Math.max(fileBytes, Math.min(GROWN_BYTES_MAX, store.getTotalSpace() / 8));
    }

    /** Whether new messages must be refused. Any thread. */
    public boolean isFull() {
        return full;
    }

    /** The free space at the last check; 0 while new messages are refused. Any thread. */
    public long freeBytes() {
        return full ? 0 : freeBytes;
    }

    /** Checks the free space and updates the reserve. Called every second, by one thread at a time. */
    public void check(boolean storeFails) throws IOException {
        long free = disk.freeBytes(store);
        freeBytes = free;
        boolean held = Files.exists(file);
        if (held && (free < fileBytes / 2 || storeFails && full)) {
            long heldBytes = Files.size(file);
            Files.delete(file);
            LOG.error("the disk is full: the reserve of {} MB is used now file={}", heldBytes >> 20, file);
        }
        if (!full && free < 2 * fileBytes) {
            full = true;
            LOG.error("the disk is nearly full: new messages are refused free_mb={} file={}", free >> 20, file);
        } else if (full && free > 3 * fileBytes + (held ? 0 : grownBytes)) {
            full = false;
            LOG.info("there is room on the disk again: messages are taken free_mb={}", free >> 20);
        }
        if (!full && (Files.notExists(file) || free > 4 * fileBytes && Files.size(file) < grownBytes)) {
            allocate();
        }
    }

    /** Writes random data: a sparse file reserves nothing, and neither do zeros on a compressing file system. */
    private void allocate() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            ByteBuffer noise = ByteBuffer.allocate(CHUNK_BYTES);
            ThreadLocalRandom.current().nextBytes(noise.array());
            do {
                channel.write(noise.clear());
            } while (channel.size() < fileBytes);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }
}
