package io.tidemark.storage.rocks;

import io.tidemark.storage.OverlayStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Table;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Read-only access to the store of a stopped node. Changes no file, and keeps a node from opening the store meanwhile.
 * Not thread-safe.
 */
public final class StoppedStore implements AutoCloseable {
    private final FileChannel lock;
    private final Database database;
    private final Map<String, Integer> ranges;
    private final Map<String, Integer> interruptedChanges;

    private StoppedStore(FileChannel lock, Database database) {
        this.lock = lock;
        this.database = database;
        RangeNumbers numbers = new RangeNumbers(database);
        numbers.checkTables();
        ranges = numbers.read();
        interruptedChanges = numbers.amended();
    }

    /** @param tables all tables that exist in the directory */
    public static StoppedStore open(Path directory, List<Table> tables, RocksOptions options) throws IOException {
        Path lockFile = directory.resolve("LOCK");
        // A copy of the directory may lack the lock file.
        FileChannel lock = FileChannel.open(
                Files.exists(lockFile) ? lockFile : directory.resolve("CURRENT"), StandardOpenOption.READ);
        Database database = null;
        try {
            if (lock.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new StorageException(directory + " is in use: stop its node first", null);
            }
            database = new Database(directory, tables, options, Database.Access.READ_ONLY);
            return new StoppedStore(lock, database);
        } catch (IOException | RuntimeException e) {
            if (database != null) {
                database.close();
            }
            lock.close();
            throw e;
        }
    }

    /** All owners that have a range. */
    public Set<String> owners() {
        return ranges.keySet();
    }

    /** The owner's range as the next start would find it; an empty range if there is none. */
    public Reads read(String owner) {
        Integer number = ranges.get(owner);
        LiveRange stored = range(owner, number == null ? Integer.MAX_VALUE : number);
        Integer changes = number == null ? null : interruptedChanges.get(owner);
        if (changes == null) {
            return stored;
        }
        OverlayStore completed = new OverlayStore(owner, stored);
        new StagedChanges(database, range(owner, changes)).applyTo(completed, completed::write);
        return completed;
    }

    private LiveRange range(String owner, int number) {
        return new LiveRange(database, owner, new Range(number), bytes -> {});
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            database.close();
        }
    }
}
