package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Table;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * Wraps one RocksDB instance and its column families, and manages the lifetime of their native objects to prevent use
 * after free. Every access must be between {@link #enter} and {@link #leave}; closing waits for accesses in progress.
 */
final class Database {
    /** Holds the owners' range numbers. */
    static final Table RANGES = new Table("ranges", Table.Values.SMALL);

    /** RocksDB's {@code format_version}. Older builds can't read a higher one: raise it only together with the store's format. */
    static final int TABLE_FORMAT = 7;

    static final String DEFAULT_FAMILY = "default";
    static final int OPEN_FILES_MAX = 1024;

    private static final long FLUSH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MIN_BLOB_BYTES = 256;

    /**
     * The limit on unflushed range deletions per table. The first read after each range deletion sorts all of them
     * again.
     */
    private static final int RANGE_DELETIONS_MAX = 1000;

    /** Guards all native objects: they are used under the read lock and freed under the write lock. */
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();

    /** Native objects, freed in reverse order of creation. */
    private final Deque<AbstractNativeReference> natives = new ArrayDeque<>();

    /** The cleanup actions of open cursors and views; each frees its own native objects. */
    private final Set<Runnable> cleanups = ConcurrentHashMap.newKeySet();

    private final Map<Table, ColumnFamilyHandle> families = new HashMap<>();
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final Deletions deletions = new Deletions();
    private final RocksDB rocks;
    private final ReadOptions latest;
    private final WriteOptions withoutLog;
    private final WriteOptions synced;
    private final FlushOptions wholeFlush;
    private final FlushMarker marker;
    private boolean open = true;
    private volatile boolean failing;
    private volatile boolean damaged;

    /** Whether the database may change its directory. */
    enum Access {
        READ_WRITE,
        READ_ONLY
    }

    Database(Path directory, List<Table> tables, RocksOptions options) {
        this(directory, tables, options, Access.READ_WRITE);
    }

    Database(Path directory, List<Table> tables, RocksOptions options, Access access) {
        NativeLibrary.load(options);
        if (access == Access.READ_WRITE) {
            StartCheck.run(directory);
        }
        List<Table> all = allTables(directory, tables);
        try {
            LRUCache cache = own(new LRUCache(options.blockCacheBytes()));
            BloomFilter filter = own(new BloomFilter(10));
            BlockBasedTableConfig blocks = new BlockBasedTableConfig()
                    .setFormatVersion(TABLE_FORMAT)
                    .setBlockCache(cache)
                    .setFilterPolicy(filter)
                    .setCacheIndexAndFilterBlocks(true)
                    .setPinL0FilterAndIndexBlocksInCache(true);
            List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            // This family is unused, but after a full disk RocksDB waits for as much free space as the largest write
            // buffer of any family.
            ColumnFamilyOptions unused = own(new ColumnFamilyOptions()).setWriteBufferSize(options.writeBufferBytes());
            descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, unused));
            for (Table table : all) {
                descriptors.add(new ColumnFamilyDescriptor(
                        Bytes.utf8(table.name()).toArray(), own(familyOptions(table, blocks, options))));
            }
            WriteBufferManager buffers = own(new WriteBufferManager(options.writeBufferBytes(), cache, false));
            DBOptions database = own(databaseOptions(options).setWriteBufferManager(buffers));
            rocks = own(
                    access == Access.READ_WRITE
                            ? RocksDB.open(database, directory.toString(), descriptors, handles)
                            // A missing or damaged file must fail only the reads that need it.
                            : RocksDB.openReadOnly(
                                    database.setParanoidChecks(false), directory.toString(), descriptors, handles));
            handles.forEach(this::own);
            for (int i = 0; i < all.size(); i++) {
                families.put(all.get(i), handles.get(i + 1));
            }
            latest = own(new ReadOptions());
            withoutLog = own(new WriteOptions().setDisableWAL(true));
            synced = own(new WriteOptions().setSync(true));
            wholeFlush = own(new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true));
            marker = new FlushMarker(rocks, handles.get(1), withoutLog);
        } catch (RocksDBException e) {
            freeAll();
            throw Failures.ofRead("open " + directory, e);
        }
    }

    /** Takes the read lock, which keeps the database open. Throws if the database is closed. */
    void enter() {
        lifetime.readLock().lock();
        if (!open) {
            lifetime.readLock().unlock();
            throw new IllegalStateException("store is closed");
        }
    }

    void leave() {
        lifetime.readLock().unlock();
    }

    /** Runs the change under the write lock, while no other thread is using the database. */
    void exclusively(Runnable change) {
        lifetime.writeLock().lock();
        try {
            change.run();
        } finally {
            lifetime.writeLock().unlock();
        }
    }

    /** The RocksDB instance. The caller must have called {@code enter()}. */
    RocksDB rocks() {
        return rocks;
    }

    ColumnFamilyHandle family(Table table) {
        ColumnFamilyHandle family = families.get(table);
        if (family == null) {
            throw new IllegalArgumentException("unknown table " + table);
        }
        return family;
    }

    Table table(String name) {
        return families.keySet().stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown table " + name));
    }

    Set<Table> tables() {
        return families.keySet();
    }

    ReadOptions latest() {
        return latest;
    }

    Deletions deletions() {
        return deletions;
    }

    /** Registers a cleanup action that runs if the database is closed before {@link #release} is called. */
    void add(Runnable borrower) {
        cleanups.add(borrower);
    }

    /**
     * Runs the cleanup action unless it has already run. Safe to call at any time, even after the database is closed.
     */
    void release(Runnable borrower) {
        lifetime.readLock().lock();
        try {
            if (cleanups.remove(borrower)) {
                borrower.run();
            }
        } finally {
            lifetime.readLock().unlock();
        }
    }

    byte @Nullable [] get(Table table, ReadOptions options, byte[] key) {
        try {
            return rocks.get(family(table), options, key);
        } catch (RocksDBException e) {
            throw Failures.ofRead("read " + table.name(), e);
        }
    }

    void write(WriteBatch batch) {
        write(batch, withoutLog);
    }

    /**
     * Writes through RocksDB's WAL, which nothing else uses. The batch is durable on return, even if earlier writes are
     * not.
     */
    void writeSynced(WriteBatch batch) {
        write(batch, synced);
    }

    private void write(WriteBatch batch, WriteOptions options) {
        enter();
        try {
            rocks.write(options, batch);
        } catch (RocksDBException e) {
            throw writeFailure("write", e);
        } finally {
            leave();
        }
    }

    /** Makes all earlier writes durable, atomically across all tables. */
    void flush() {
        enter();
        try {
            flushWhileKeptOpen();
        } finally {
            leave();
        }
    }

    /**
     * Flushes without taking the read lock; the caller must keep the database open by other means. Under the read lock,
     * a flush blocks {@link #exclusively} and every thread queued after that.
     */
    void flushWhileKeptOpen() {
        try {
            long written = marker.write();
            rocks.flush(wholeFlush, handles);
            while (!marker.isOnDisk(written)) {
                LockSupport.parkNanos(FLUSH_PAUSE_NANOS);
                rocks.flush(wholeFlush, handles); // Waits again, and throws if the flush has failed meanwhile.
            }
            failing = false;
        } catch (RocksDBException e) {
            throw writeFailure("flush", e);
        }
    }

    /** Whether a write or flush has failed, and no flush succeeded since. */
    boolean isFailing() {
        return failing;
    }

    /** Whether the files on disk may contain data between the keys. The caller must keep the database open. */
    boolean hasFiles(Table table, byte[] begin, byte[] end) {
        try (Slice from = new Slice(begin);
                Slice to = new Slice(end)) {
            long[] sizes = rocks.getApproximateSizes(
                    family(table), List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES);
            return sizes[0] > 0;
        }
    }

    /** Frees everything without flushing. */
    void close() {
        exclusively(() -> {
            if (open) {
                open = false;
                cleanups.forEach(Runnable::run);
                cleanups.clear();
                freeAll();
            }
        });
    }

    private StorageException writeFailure(String what, RocksDBException e) {
        if (Failures.isDamage(e)) {
            damaged = true;
        }
        failing = true;
        return Failures.of(what, e);
    }

    /** See {@link RocksStore#isDamaged}. */
    boolean isDamaged() {
        return damaged;
    }

    private <T extends AbstractNativeReference> T own(T made) {
        natives.push(made);
        return made;
    }

    private void freeAll() {
        natives.forEach(AbstractNativeReference::close);
        natives.clear();
    }

    private static List<Table> allTables(Path directory, List<Table> tables) {
        List<Table> all = new ArrayList<>();
        all.add(RANGES);
        all.addAll(tables);
        Set<String> names = new HashSet<>(Set.of(DEFAULT_FAMILY));
        for (Table table : all) {
            if (!names.add(table.name())) {
                throw new IllegalArgumentException("table " + table.name() + " twice, or reserved");
            }
        }
        for (String found : familiesOnDisk(directory)) {
            if (!names.contains(found)) {
                throw new NewerFormatException(directory + " has a table that isn't known: " + found);
            }
        }
        return all;
    }

    static List<String> familiesOnDisk(Path directory) {
        try (Options options = new Options()) {
            return RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .map(name -> Bytes.wrap(name).utf8())
                    .toList();
        } catch (RocksDBException e) {
            throw Failures.ofRead("open " + directory, e);
        }
    }

    /**
     * Keys with the same prefix (range number and stream number) are usually inserted next to the previous one, so the
     * memtable search starts there. RocksDB's Java API has no setter for this option.
     */
    private static ColumnFamilyOptions withInsertHints() {
        Properties named = new Properties();
        named.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix.8");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named), "insert hints");
    }

    private static DBOptions databaseOptions(RocksOptions options) {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setMaxOpenFiles(OPEN_FILES_MAX)
                // Otherwise the first WAL write preallocates the size of a whole write buffer, just when space is being
                // freed on a full disk.
                .setAllowFAllocate(false)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(5)
                .setStatsDumpPeriodSec(0);
    }

    private static ColumnFamilyOptions familyOptions(Table table, BlockBasedTableConfig blocks, RocksOptions options) {
        ColumnFamilyOptions family = withInsertHints()
                .setTableFormatConfig(blocks)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setWriteBufferSize(options.writeBufferBytes())
                .setMaxWriteBufferNumber(3)
                .setMemtableMaxRangeDeletions(RANGE_DELETIONS_MAX);
        if (table.values() == Table.Values.LARGE) {
            family.setEnableBlobFiles(true)
                    .setMinBlobSize(MIN_BLOB_BYTES)
                    .setBlobFileSize(BlobGarbageCollector.FILE_BYTES)
                    .setEnableBlobGarbageCollection(true)
                    .setBlobGarbageCollectionAgeCutoff(BlobGarbageCollector.NONE);
        }
        return family;
    }
}
