package io.tidemark.storage.rocks;

import io.tidemark.storage.Table;
import java.io.File;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one table's large values, and whether compactions move what lives in them. Values that were written at the same
 * time share a file, which one that lives keeps whole, and each flush begins another. RocksDB can empty the oldest files, but
 * does so in every compaction, whatever they hold: a store of 100 GB would write 5 GB anew for each few flushes. So it may only
 * while that gains something, and what is moved is in proportion to what was deleted or flushed. One thread at a time, which
 * keeps the database from being closed.
 */
final class ValueFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ValueFiles.class);

    static final long FILE_BYTES = 64L << 20;

    /** RocksDB's age cutoff, with which a database opens: the share of the files, oldest first, that a compaction empties. */
    static final double NONE = 0;

    private static final double OLDEST = 0.05;
    private static final double ALL = 1;

    /** From which share of garbage in those files RocksDB begins compactions for their sake. */
    private static final double AT_ONCE = 0;

    private static final double ONLY_IF_DEAD = 1;

    private static final long SPARED_GARBAGE_BYTES = 16 << 20;
    private static final long SPARED_FILES = 500;

    private static final long WANTED_MEAN_BYTES = FILE_BYTES / 8;

    private final Database database;
    private final Table table;
    private double emptied = NONE;
    private boolean lackedRoom;

    ValueFiles(Database database, Table table) {
        this.database = database;
        this.table = table;
    }

    /** What the files hold, as far as compactions have counted it, and what their disk has left. */
    record Census(long files, long aliveBytes, long garbageBytes, long freeBytes) {
        /** Garbage may be a quarter of what lives; where the disk has less than that left, down to a twentieth. */
        boolean isWasteful() {
            long borneBytes = Math.max(aliveBytes / 20, Math.min(aliveBytes / 4, freeBytes));
            return garbageBytes > borneBytes + SPARED_GARBAGE_BYTES
                    || files > aliveBytes / WANTED_MEAN_BYTES + SPARED_FILES;
        }

        /** What is moved is written before its old files go, so it may take half of the disk's room. */
        private long fittingFiles() {
            return freeBytes / 2 / FILE_BYTES;
        }

        /** Whether waste stays because not even one file can be moved. */
        boolean lacksRoom() {
            return isWasteful() && fittingFiles() == 0;
        }

        double shareToEmpty() {
            return isWasteful() && !lacksRoom()
                    ? Math.min(Math.max(OLDEST, shareOf(1)), shareOf(fittingFiles()))
                    : NONE;
        }

        /** RocksDB rounds down to whole files: half of one more keeps that from being one less. */
        private double shareOf(long oldest) {
            return Math.min(ALL, (oldest + 0.5) / files);
        }

        /** What the disk lacks to write all anew, with half as much to spare; 0 if nothing. */
        long bytesLackingForRewrite() {
            return Math.max(0, aliveBytes + aliveBytes / 2 - freeBytes);
        }

        /** Whether writing all anew frees more than it writes, and the disk has room for it. */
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

    /** Begins or ends the emptying of old files. Returns whether it goes on: then it does so without a pause until the next call. */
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

    /** Ends the emptying until the next review. */
    void rest() throws RocksDBException {
        empty(NONE, AT_ONCE);
    }

    /** Writes all values that live to new files, and waits for that. */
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
            emptied = Double.NaN; // RocksDB may take the option and fail to write it down: then it is set again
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
