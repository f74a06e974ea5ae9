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
 * One RocksDB, its column families and the life of everything native that belongs to it: nothing native is touched
 * after it was freed. Every use stands between {@link #enter} and {@link #leave}; closing waits for those.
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

    /** Unflushed ones of a table: the first read behind each sorts them all again. */
    private static final int RANGE_DELETIONS_MAX = 1000;

    /** Guards everything native: used under the read lock, freed under the write lock. */
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();

    /** In the order they were made; freed the other way round. */
    private final Deque<AbstractNativeReference> natives = new ArrayDeque<>();

    /** Open cursors and views: each frees its own native things when run. */
    private final Set<Runnable> followerReads = ConcurrentHashMap.newKeySet();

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

    Database(Path directory, List<Table> tables, RocksOptions options) {
        NativeLibrary.load(options);
        StartCheck.run(directory);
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
            // Unused; but after a full disk RocksDB waits for as much room as the largest buffer of any family.
            ColumnFamilyOptions unused = own(new ColumnFamilyOptions()).setWriteBufferSize(options.writeBufferBytes());
            descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, unused));
            for (Table table : all) {
                descriptors.add(new ColumnFamilyDescriptor(
                        Bytes.utf8(table.name()).toArray(), own(familyOptions(table, blocks, options))));
            }
            WriteBufferManager buffers = own(new WriteBufferManager(options.writeBufferBytes(), cache, false));
            DBOptions database = own(databaseOptions(options).setWriteBufferManager(buffers));
            rocks = own(RocksDB.open(database, directory.toString(), descriptors, handles));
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

    /** Throws where the database is closed. */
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

    /** Runs it while nobody is inside. */
    void exclusively(Runnable change) {
        lifetime.writeLock().lock();
        try {
            change.run();
        } finally {
            lifetime.writeLock().unlock();
        }
    }

    /** The open database, for one who has entered. */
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

    /** Has it run, if the database is closed before {@link #release}. */
    void add(Runnable borrower) {
        followerReads.add(borrower);
    }

    /** Runs the borrower unless that was done; any time, also after the database was closed. */
    void release(Runnable borrower) {
        lifetime.readLock().lock();
        try {
            if (followerReads.remove(borrower)) {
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

    /** Durable when it returns, before anything that was written earlier: by RocksDB's own log, which nothing else uses. */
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

    /** Makes everything written before durable, over all tables together. */
    void flush() {
        enter();
        try {
            flushWhileKeptOpen();
        } finally {
            leave();
        }
    }

    /** For one who keeps the database from being closed: inside it, a flush holds up {@link #exclusively} and all behind that. */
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

    /** Whether there may be anything between the keys on disk. For one who keeps the database from being closed. */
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
                followerReads.forEach(Runnable::run);
                followerReads.clear();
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
     * Keys that begin alike, with a range's and a stream's number, are mostly written next to the last one: the search for their
     * place begins there. RocksDB's Java has no setter for it.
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
                // Or the first row in RocksDB's log reserves a whole write buffer's size, when a full disk is being
                // relieved.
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
                    .setBlobFileSize(ValueFiles.FILE_BYTES)
                    .setEnableBlobGarbageCollection(true)
                    .setBlobGarbageCollectionAgeCutoff(ValueFiles.NONE);
        }
        return family;
    }
}
