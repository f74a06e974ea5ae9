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
 * Gives the disk space of deleted ranges back, and that of {@link Deletions} inside others.
 * RocksDB deletes a file of large values once it has counted all of
 * them as garbage, and it counts while it compacts: so exactly the deleted range is compacted, which reads none of the
 * values. Everything runs on one thread of its own, outside of the database's locks, so that nobody waits for it.
 */
final class Reclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);

    /** Many ranges are often deleted together: one flush does for all of them. */
    private static final long PAUSE_MILLIS = 500;

    /** Until the next review RocksDB goes on emptying files, also those that it has just written. */
    private static final long EMPTYING_MILLIS = 100;

    private static final long RETRY_MILLIS = 10_000;
    private static final long LOOK_MILLIS = 15_000;
    private static final int MAX_REST_SECONDS = 30;

    private final Database database;
    private final List<ValueFiles> valueFiles;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("store-reclaim"));
    private final CompactRangeOptions deleted = options(BottommostLevelCompaction.kIfHaveCompactionFilter);
    private final CompactRangeOptions whole = options(BottommostLevelCompaction.kForce);
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Deleted and not given back yet; guarded by itself. */
    private final Set<Span> waiting = new LinkedHashSet<>();

    private volatile long restsUntilNanos = System.nanoTime();
    /** Rounds that have followed each other closely. */
    private int rounds;

    Reclaimer(Database database) {
        this(
                database,
                database.tables().stream()
                        .filter(table -> table.values() == Table.Values.LARGE)
                        .map(table -> new ValueFiles(database, table))
                        .toList());
    }

    Reclaimer(Database database, List<ValueFiles> valueFiles) {
        this.database = database;
        this.valueFiles = valueFiles;
        later(this::tick, LOOK_MILLIS);
        later(this::review, LOOK_MILLIS);
    }

    private static CompactRangeOptions options(BottommostLevelCompaction bottommost) {
        // Set at all, or RocksDB makes a flag of its own for each compaction, which closing can't reach.
        return new CompactRangeOptions()
                .setCanceled(false)
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(bottommost);
    }

    /** What is in the range was deleted, and nobody reads it any more. */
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
        for (ValueFiles files : valueFiles) {
            try {
                isEmptying |= files.review();
            } catch (RocksDBException e) {
                warn(files, e);
            }
        }
        later(this::review, isEmptying ? EMPTYING_MILLIS : LOOK_MILLIS);
    }

    /** Before this thread waits for a compaction: no review comes meanwhile, and RocksDB would empty files without end. */
    private void endEmptying() {
        for (ValueFiles files : valueFiles) {
            try {
                files.rest();
            } catch (RocksDBException e) {
                warn(files, e);
            }
        }
    }

    private static void warn(ValueFiles files, RocksDBException cause) {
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
     * Writes all large values anew. That frees files that hold only deleted ones and whose garbage was never counted: RocksDB
     * deletes them once they are older than all files in use.
     *
     * @param done run after that, unless the store was closed before
     */
    void rewriteLargeValues(Runnable done) {
        later(() -> rewrite(done), PAUSE_MILLIS);
    }

    /** From now on, writes all files anew whenever an erasure is due. */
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

    /** @param sequence RocksDB's, behind the deletions: compactions keep what an older snapshot can read */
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
        for (ValueFiles files : valueFiles) {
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

    /** Each round flushes all tables. Where ranges are deleted all the time, the rounds move apart. */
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
            database.flushWhileKeptOpen(); // A deletion that is still in memory deletes nothing on disk.
            for (Span span : ranges) {
                compact(span);
            }
            for (ValueFiles files : valueFiles) {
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
        // Few keys of large values may stand for much, and take no measurable room themselves.
        boolean mayHoldMuch =
                span.table().values() == Table.Values.LARGE || database.hasFiles(span.table(), begin, end);
        if (!closed.get() && mayHoldMuch) {
            database.rocks().compactRange(database.family(span.table()), begin, end, deleted);
        }
    }

    private void rewrite(Runnable done) {
        try {
            endEmptying();
            for (ValueFiles files : valueFiles) {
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

    private void rewrite(ValueFiles files) throws RocksDBException {
        LOG.info(
                "compacting blob files to reclaim deleted values table={}",
                files.table().name());
        files.rewrite(whole);
    }

    /** Ends what is under way; before the database is closed. */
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
                ended = thread.awaitTermination(1, TimeUnit.MINUTES); // It uses what is freed next.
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
