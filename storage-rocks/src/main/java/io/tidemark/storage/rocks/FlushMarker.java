package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that a flush has reached the disk. RocksDB's flush of several column families can return as soon as an
 * earlier flush completes, because it pairs the families with memtable numbers from an unordered map. A marker row with
 * a sequence number is therefore written first. Flushes are atomic and take effect in order, so once a table file
 * contains that row, all writes up to that number are on disk.
 *
 * <p>The file {@code FLUSHED} holds a copy of the number, so that startup can detect a truncated MANIFEST. The file
 * isn't synced: it may lag behind the row, but is never ahead of it. Thread-safe; callers must keep the database open.
 */
final class FlushMarker {
    private static final Logger LOG = LoggerFactory.getLogger(FlushMarker.class);
    private static final String FILE = "FLUSHED";
    private static final byte[] KEY = RangeKeys.key(RangeNumbers.OWN_RANGE, RangeNumbers.FLUSH_MARKER_KEY);

    private final RocksDB rocks;
    private final ColumnFamilyHandle ranges;
    private final WriteOptions withoutLog;

    /**
     * Held while the row is written, so that its number only increases. A write may stall, so this lock guards nothing
     * else.
     */
    private final Object writing = new Object();

    private volatile long confirmed;

    FlushMarker(RocksDB rocks, ColumnFamilyHandle ranges, WriteOptions withoutLog) {
        this.rocks = rocks;
        this.ranges = ranges;
        this.withoutLog = withoutLog;
    }

    /** Returns a sequence number that covers all writes so far. Writes nothing if they are known to be on disk. */
    long write() throws RocksDBException {
        synchronized (writing) {
            long latest = rocks.getLatestSequenceNumber();
            if (latest <= confirmed) {
                return latest;
            }
            long own = latest + 1; // A lower bound for the row's own sequence number.
            rocks.put(
                    ranges, withoutLog, KEY, ByteBuffer.allocate(8).putLong(own).array());
            return own;
        }
    }

    /** Whether all writes up to a number from {@link #write} are on disk. */
    synchronized boolean isOnDisk(long sequence) throws RocksDBException {
        if (confirmed < sequence) {
            long stored = stored(rocks, ranges);
            if (stored > confirmed) {
                confirmed = stored;
                note(stored);
            }
        }
        return confirmed >= sequence;
    }

    /** The number in the table files; 0 if they have none. */
    static long stored(RocksDB rocks, ColumnFamilyHandle ranges) throws RocksDBException {
        try (ReadOptions onDisk = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
            byte[] value = rocks.get(ranges, onDisk, KEY);
            return value == null ? 0 : ByteBuffer.wrap(value).getLong();
        }
    }

    /** The number in the {@code FLUSHED} file; 0 if the file is missing or corrupt. */
    static long noted(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            String text =
                    Files.exists(file) ? Bytes.wrap(Files.readAllBytes(file)).utf8() : "";
            long sequence = text.matches("(?s)[0-7][0-9a-f]{15} .*") ? Long.parseLong(text, 0, 16, 16) : 0;
            return text.equals(text(sequence)) ? sequence : 0;
        } catch (IOException e) {
            LOG.warn("the note of the last flush can't be read file={} cause={}", file, e.toString());
            return 0;
        }
    }

    /** Overwrites the file in place with text of fixed length, so that the write succeeds on a full disk. */
    private void note(long sequence) {
        Path file = Path.of(rocks.getName(), FILE);
        try {
            Files.writeString(
                    file, text(sequence), StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.warn("can't write the flush marker file={} cause={}", file, e.toString());
        }
    }

    /** The complement serves as a checksum. */
    private static String text(long sequence) {
        return "%016x %016x\n".formatted(sequence, ~sequence);
    }
}
