package io.tidemark.raft.ratis.disk;

import io.tidemark.storage.StorageException;
import io.tidemark.storage.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the store keeps failing although the disk is healthy. After some errors RocksDB rejects all writes, even
 * long after the cause is gone, and it can't be reopened while groups are running, so only a restart of the node helps.
 * Used by one thread at a time.
 */
public final class StoreFailureDetector {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFailureDetector.class);

    /** RocksDB resumes automatically within five seconds once space is free again. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Store store;
    private final Path probe;
    private final Disk disk;
    private final DiskReserve reserve;

    /** Whether the store's failure has been logged. */
    private boolean isSaid;

    private boolean isSound;
    private long soundSinceNanos;

    /** @param directory on the store's disk */
    public StoreFailureDetector(Store store, Path directory, Disk disk, DiskReserve reserve) {
        this.store = store;
        this.probe = directory.resolve("probe");
        this.disk = disk;
        this.reserve = reserve;
    }

    /** Whether only a restart can fix the store. Retries the flush of a failing store. */
    public boolean isLost(long nowNanos) {
        if (!store.isFailing() || isFixed()) {
            isSound = false;
            return false;
        }
        boolean wasSound = isSound;
        isSound = !reserve.isFull() && takesFiles();
        if (!wasSound) {
            soundSinceNanos = nowNanos;
        }
        return isSound && nowNanos - soundSinceNanos >= TIMEOUT_NANOS;
    }

    private boolean isFixed() {
        try {
            store.flush();
            if (isSaid) {
                LOG.info("the store works again");
            }
            isSaid = false;
            return true;
        } catch (StorageException e) {
            if (!isSaid) {
                LOG.error("the store fails, and is tried again every second cause={}", e.getMessage());
            }
            isSaid = true;
            return false;
        }
    }

    private boolean takesFiles() {
        try {
            Files.writeString(probe, "can be deleted\n");
            disk.sync(probe);
            Files.delete(probe);
            return true;
        } catch (IOException e) {
            LOG.debug("the disk fails, too cause={}", e.toString());
            return false;
        }
    }
}
