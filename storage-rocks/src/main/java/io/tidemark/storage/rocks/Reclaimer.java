package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Table;
import io.tidemark.storage.rocks.Deletions.Span;
import io.tidemark.storage.runtime.DaemonThreads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims the disk space of deleted ranges, and of {@link Deletions} within live ranges. RocksDB deletes a blob file
 * once it has counted all its values as garbage, and it counts only during compaction. This class therefore compacts
 * exactly the deleted range, which reads none of the values. All work runs on one dedicated thread, outside the
 * database's locks, so that it blocks no other thread.
 */
final class Reclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);

    /** Ranges are often deleted in bursts; this delay lets one flush cover all of them. */
    private static final long PAUSE_MILLIS = 500;

    /**
     * The review interval during blob garbage collection. Until the next review RocksDB keeps rewriting blob files,
     * even those that it has just written.
     */
    private static final long EMPTYING_MILLIS = 100;

    private static final long RETRY_MILLIS = 10_000;
    private static final long LOOK_MILLIS = 15_000;
    private static final int MAX_REST_SECONDS = 30;

    private final Database database;
    private final List<BlobGarbageCollector> blobGarbageCollector;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("store-reclaim"));
    private final CompactRangeOptions deleted = options(BottommostLevelCompaction.kIfHaveCompactionFilter);
    private final CompactRangeOptions whole = options(BottommostLevelCompaction.kForce);
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Spans that are deleted but not yet reclaimed; guarded by its own monitor. */
    private final Set<Span> waiting = new LinkedHashSet<>();

    private volatile long restsUntilNanos = System.nanoTime();
    /** The number of consecutive rounds that ran in quick succession. */
    private int rounds;

    Reclaimer(Database database) {
        this(
                database,
                database.tables().stream()
                        .filter(table -> table.values() == Table.Values.LARGE)
                        .map(table -> new BlobGarbageCollector(database, table))
                        .toList());
    }

    Reclaimer(Database database, List<BlobGarbageCollector> blobGarbageCollector) {
        this.database = database;
        this.blobGarbageCollector = blobGarbageCollector;
        later(this::tick, LOOK_MILLIS);
        later(this::review, LOOK_MILLIS);
    }

    private static CompactRangeOptions options(BottommostLevelCompaction bottommost) {
        // The canceled flag must be set explicitly; otherwise RocksDB creates its own flag for each compaction, which
        // close() can't reach.
        return new CompactRangeOptions()
                .setCanceled(false)
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(bottommost);
    }

    /** Reclaims a range whose content is deleted and that has no readers left. */
    void reclaim(int range) {
        Bytes begin = Bytes.wrap(RangeKeys.begin(range));
        Bytes end = Bytes.wrap(RangeKeys.end(range, null));
        reclaim(database.tables().stream()
                .filter(table -> !table.equals(Database.RANGES))
                .map(table -> new Span(table, begin, end))
                .toList());
    }

    private void tick() {
        List<Span> due = database.deletions().takeDue();
        if (!due.isEmpty()) {
            reclaim(due);
        }
        later(this::tick, LOOK_MILLIS);
    }

    private void review() {
        boolean isEmptying = false;
        for (BlobGarbageCollector files : blobGarbageCollector) {
            try {
                isEmptying |= files.review();
            } catch (RocksDBException e) {
                warn(files, e);
            }
        }
        later(this::review, isEmptying ? EMPTYING_MILLIS : LOOK_MILLIS);
    }

    /**
     * Stops blob garbage collection before this thread waits for a compaction. No review runs during the wait, so
     * RocksDB would rewrite blob files endlessly.
     */
    private void endEmptying() {
        for (BlobGarbageCollector files : blobGarbageCollector) {
            try {
                files.rest();
            } catch (RocksDBException e) {
                warn(files, e);
            }
        }
    }

    private static void warn(BlobGarbageCollector files, RocksDBException cause) {
        LOG.warn("blob file maintenance failed table={} cause={}", files.table().name(), cause.toString());
    }

    private void reclaim(List<Span> spans) {
        boolean first;
        synchronized (waiting) {
            first = waiting.isEmpty();
            waiting.addAll(spans);
        }
        if (first) {
            later(
                    this::reclaimWaiting,
                    Math.max(PAUSE_MILLIS, TimeUnit.NANOSECONDS.toMillis(restsUntilNanos - System.nanoTime())));
        }
    }

    /**
     * Rewrites all large values. This frees blob files that hold only deleted values but whose garbage was never
     * counted: RocksDB deletes them once they are older than all files in use.
     *
     * @param done runs after the rewrite, unless the store is closed first
     */
    void rewriteLargeValues(Runnable done) {
        later(() -> rewrite(done), PAUSE_MILLIS);
    }

    /** Starts polling for erasure requests, and rewrites all files whenever one is due. */
    void serve(Erasures erasures) {
        later(() -> eraseIfDue(erasures), PAUSE_MILLIS);
    }

    private void eraseIfDue(Erasures erasures) {
        OptionalLong request = erasures.due(System.nanoTime());
        if (request.isPresent()) {
            erase(erasures, request.getAsLong(), database.rocks().getLatestSequenceNumber());
        } else {
            serve(erasures);
        }
    }

    /**
     * @param sequence a RocksDB sequence number after the deletions. Compactions keep data that an older snapshot can
     *     read, so the erasure waits for such snapshots
     */
    private void erase(Erasures erasures, long request, long sequence) {
        try {
            long oldestSnapshot = database.rocks().getLongProperty("rocksdb.oldest-snapshot-sequence");
            if (oldestSnapshot != 0 && oldestSnapshot < sequence) {
                later(() -> erase(erasures, request, sequence), PAUSE_MILLIS);
                return;
            }
            long beganNanos = System.nanoTime();
            rewriteAll();
            long pauseNanos = erasures.done(request, beganNanos, System.nanoTime());
            LOG.info(
                    "erased messages are gone from the store millis={} pause_seconds={}",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos),
                    TimeUnit.NANOSECONDS.toSeconds(pauseNanos));
        } catch (RocksDBException | StorageException e) {
            if (!closed.get()) {
                LOG.warn("erased messages are still in the store cause={}", e.toString());
            }
            erasures.postpone(System.nanoTime());
        }
        serve(erasures);
    }

    private void rewriteAll() throws RocksDBException {
        endEmptying();
        database.flushWhileKeptOpen();
        for (Table table : database.tables()) {
            if (table.values() == Table.Values.SMALL) {
                database.rocks().compactRange(database.family(table), null, null, whole);
            }
        }
        for (BlobGarbageCollector files : blobGarbageCollector) {
            long lackingBytes = files.census().bytesLackingForRewrite();
            if (lackingBytes > 0) {
                throw new StorageException(
                        "the disk lacks " + lackingBytes + " bytes to write all messages anew", null);
            }
            files.rewrite(whole);
        }
    }

    private void later(Runnable task, long millis) {
        try {
            thread.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the store is closed; the next start reclaims the remaining space");
        }
    }

    /**
     * The pause before the next round. Each round flushes all tables, so the pause grows if ranges are deleted
     * continuously.
     */
    private long restNanos() {
        rounds = System.nanoTime() - restsUntilNanos > TimeUnit.SECONDS.toNanos(MAX_REST_SECONDS)
                ? 0
                : Math.min(rounds + 1, MAX_REST_SECONDS);
        return TimeUnit.SECONDS.toNanos(Math.min(MAX_REST_SECONDS, rounds * rounds));
    }

    private void reclaimWaiting() {
        List<Span> ranges;
        synchronized (waiting) {
            ranges = new ArrayList<>(waiting);
            waiting.clear();
            restsUntilNanos = System.nanoTime() + restNanos();
        }
        try {
            endEmptying();
            database.flushWhileKeptOpen(); // A deletion that is still in the memtable frees nothing on disk.
            for (Span span : ranges) {
                compact(span);
            }
            for (BlobGarbageCollector files : blobGarbageCollector) {
                if (!closed.get() && files.census().isWorthRewriting()) {
                    rewrite(files);
                }
            }
        } catch (RocksDBException | StorageException e) {
            if (!closed.get()) {
                LOG.warn(
                        "the space of deleted ranges isn't reclaimed yet ranges={} cause={}",
                        ranges.size(),
                        e.toString());
                synchronized (waiting) {
                    waiting.addAll(ranges);
                }
                later(this::reclaimWaiting, RETRY_MILLIS);
            }
        } catch (IllegalStateException e) {
            LOG.debug("the store was closed; the next start reclaims the remaining space", e);
        }
    }

    private void compact(Span span) throws RocksDBException {
        byte[] begin = span.begin().toArray();
        byte[] end = span.end().toArray();
        // The keys of large values take no measurable space themselves, but a few of them may refer to much data.
        boolean mayHoldMuch =
                span.table().values() == Table.Values.LARGE || database.hasFiles(span.table(), begin, end);
        if (!closed.get() && mayHoldMuch) {
            database.rocks().compactRange(database.family(span.table()), begin, end, deleted);
        }
    }

    private void rewrite(Runnable done) {
        try {
            endEmptying();
            for (BlobGarbageCollector files : blobGarbageCollector) {
                if (!closed.get()) {
                    rewrite(files);
                }
            }
            if (!closed.get()) {
                done.run();
            }
        } catch (RocksDBException | StorageException e) {
            if (!closed.get()) {
                LOG.warn("blob files weren't compacted; the next start tries again cause={}", e.toString());
            }
        } catch (IllegalStateException e) {
            LOG.debug("the store was closed; the next start tries again", e);
        }
    }

    private void rewrite(BlobGarbageCollector files) throws RocksDBException {
        LOG.info(
                "compacting blob files to reclaim deleted values table={}",
                files.table().name());
        files.rewrite(whole);
    }

    /** Cancels the work in progress. Must be called before the database is closed. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        deleted.setCanceled(true);
        whole.setCanceled(true);
        thread.shutdownNow();
        boolean interrupted = false;
        for (boolean ended = false; !ended; ) {
            try {
                ended = thread.awaitTermination(1, TimeUnit.MINUTES); // The thread uses the options freed below.
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        deleted.close();
        whole.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
