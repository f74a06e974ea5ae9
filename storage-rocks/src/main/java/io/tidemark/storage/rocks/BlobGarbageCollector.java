package io.tidemark.storage.rocks;

import io.tidemark.storage.Table;
import java.io.File;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls garbage collection of one table's blob files, which hold its large values.
 *
 * <p>Values written at the same time share a file, each flush starts a new file, and one live value keeps its whole
 * file on disk. RocksDB can move the live values out of the oldest files, but then does so in every compaction,
 * regardless of their content: a store of 100 GB would rewrite 5 GB every few flushes. Collection is therefore enabled
 * only while it frees space, which keeps the moved data proportional to the deleted or flushed data.
 *
 * <p>Used by one thread at a time, which must keep the database open.
 */
final class BlobGarbageCollector {
    private static final Logger LOG = LoggerFactory.getLogger(BlobGarbageCollector.class);

    static final long FILE_BYTES = 64L << 20;

    /**
     * Values for RocksDB's age cutoff: the fraction of the files, oldest first, that a compaction empties. A database
     * opens with this one.
     */
    static final double NONE = 0;

    private static final double OLDEST = 0.05;
    private static final double ALL = 1;

    /**
     * Values for RocksDB's force threshold: the garbage ratio of those files at which RocksDB starts a compaction just
     * to collect them.
     */
    private static final double AT_ONCE = 0;

    private static final double ONLY_IF_DEAD = 1;

    private static final long SPARED_GARBAGE_BYTES = 16 << 20;
    private static final long SPARED_FILES = 500;

    private static final long WANTED_MEAN_BYTES = FILE_BYTES / 8;

    private final Database database;
    private final Table table;
    private double emptied = NONE;
    private boolean lackedRoom;

    BlobGarbageCollector(Database database, Table table) {
        this.database = database;
        this.table = table;
    }

    /** The content of the blob files, as far as compactions have counted it, and the free space on their disk. */
    record Census(long files, long aliveBytes, long garbageBytes, long freeBytes) {
        /**
         * Whether there is too much garbage or there are too many small files. Garbage may be a quarter of the live
         * data; if less than that is free on the disk, the limit falls to as little as a twentieth.
         */
        boolean isWasteful() {
            long borneBytes = Math.max(aliveBytes / 20, Math.min(aliveBytes / 4, freeBytes));
            return garbageBytes > borneBytes + SPARED_GARBAGE_BYTES
                    || files > aliveBytes / WANTED_MEAN_BYTES + SPARED_FILES;
        }

        /**
         * Moved values are written before their old files are deleted, so they may use at most half of the free space.
         */
        private long fittingFiles() {
            return freeBytes / 2 / FILE_BYTES;
        }

        /** Whether collection is needed but there isn't enough free space to move even one file. */
        boolean lacksRoom() {
            return isWasteful() && fittingFiles() == 0;
        }

        double shareToEmpty() {
            return isWasteful() && !lacksRoom()
                    ? Math.min(Math.max(OLDEST, shareOf(1)), shareOf(fittingFiles()))
                    : NONE;
        }

        /** RocksDB rounds down to whole files; the extra half file prevents an off-by-one from rounding. */
        private double shareOf(long oldest) {
            return Math.min(ALL, (oldest + 0.5) / files);
        }

        /** The additional free space needed to rewrite all live values with a margin of 50%; 0 if there is enough. */
        long bytesLackingForRewrite() {
            return Math.max(0, aliveBytes + aliveBytes / 2 - freeBytes);
        }

        /** Whether a full rewrite frees more than it writes, and the disk has enough space for it. */
        boolean isWorthRewriting() {
            return garbageBytes > aliveBytes + SPARED_GARBAGE_BYTES && freeBytes > 2 * aliveBytes;
        }
    }

    Table table() {
        return table;
    }

    Census census() throws RocksDBException {
        long garbage = property("rocksdb.live-blob-file-garbage-size");
        return new Census(
                property("rocksdb.num-blob-files"),
                property("rocksdb.live-blob-file-size") - garbage,
                garbage,
                new File(database.rocks().getName()).getUsableSpace());
    }

    private long property(String name) throws RocksDBException {
        return database.rocks().getLongProperty(database.family(table), name);
    }

    /**
     * Starts or stops garbage collection of old files. Returns whether collection is on; if so, it runs continuously
     * until the next call.
     */
    boolean review() throws RocksDBException {
        Census census = census();
        if (census.lacksRoom() && !lackedRoom) {
            LOG.warn(
                    "the disk is too full to give back the space of deleted messages table={} deleted_bytes={} free_bytes={} needed_bytes={}",
                    table.name(),
                    census.garbageBytes(),
                    census.freeBytes(),
                    2 * FILE_BYTES);
        }
        lackedRoom = census.lacksRoom();
        empty(census.shareToEmpty(), AT_ONCE);
        return emptied != NONE;
    }

    /** Stops garbage collection until the next review. */
    void rest() throws RocksDBException {
        empty(NONE, AT_ONCE);
    }

    /** Rewrites all live values to new files and waits for completion. */
    void rewrite(CompactRangeOptions whole) throws RocksDBException {
        try {
            empty(ALL, ONLY_IF_DEAD);
            database.rocks().compactRange(database.family(table), null, null, whole);
        } finally {
            rest();
        }
    }

    private void empty(double share, double threshold) throws RocksDBException {
        if (share != emptied || threshold == ONLY_IF_DEAD) {
            emptied = Double.NaN; // RocksDB may apply the option but fail to persist it; NaN forces another attempt.
            database.rocks()
                    .setOptions(
                            database.family(table),
                            MutableColumnFamilyOptions.builder()
                                    .setBlobGarbageCollectionAgeCutoff(share)
                                    .setBlobGarbageCollectionForceThreshold(threshold)
                                    .build());
            emptied = share;
        }
    }
}
