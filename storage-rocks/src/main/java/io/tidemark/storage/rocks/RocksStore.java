package io.tidemark.storage.rocks;

import io.tidemark.storage.DurableFiles;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store implementation on one RocksDB instance. After {@link #close()}, all objects obtained from the store throw
 * {@link IllegalStateException}.
 */
public final class RocksStore implements Store {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);

    /** Guards {@link #live} and {@link #numbers}, and lets one flush run at a time. */
    private final ReentrantLock structure = new ReentrantLock();

    private final Map<String, LiveRange> live = new HashMap<>();
    private final AtomicLong unflushedBytes = new AtomicLong();
    private final Database database;
    private final RangeNumbers numbers;

    /** Staged changes that an error has left partly applied. */
    private final List<StagedChanges> interrupted = new ArrayList<>();

    /**
     * Rollbacks of commits whose flush failed. RocksDB rejects writes at that point, yet makes the commit durable when
     * it resumes. The rollbacks are therefore written before the next flush and before any other operation on ranges.
     */
    private final Queue<Runnable> takeBacks = new ConcurrentLinkedQueue<>();

    private final Reclaimer reclaimer;
    private final Erasures erasures;
    private boolean closed;

    private RocksStore(Database database) {
        this.database = database;
        this.numbers = new RangeNumbers(database);
        numbers.enterTables();
        this.erasures = new Erasures(numbers, System.nanoTime());
        this.reclaimer = new Reclaimer(database);
        try {
            numbers.read().forEach((owner, number) -> addLive(owner, new Range(number)));
            finishAmending();
            deleteLeftOvers();
        } catch (RuntimeException e) {
            reclaimer.close();
            throw e;
        }
        reclaimer.serve(erasures);
        if (numbers.mayHaveLeaked()) {
            reclaimer.rewriteLargeValues(numbers::noteNothingLeaked);
        }
    }

    /**
     * Opens the store in the directory, creating it if necessary. Only one process may have it open.
     *
     * @param tables all tables that exist in the directory, plus any new ones
     */
    public static RocksStore open(Path directory, List<Table> tables, RocksOptions options) {
        try {
            DurableFiles.createDirectories(directory);
        } catch (IOException e) {
            throw new StorageException("can't make " + directory, e);
        }
        Database database = new Database(directory, tables, options);
        try {
            return new RocksStore(database);
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    @Override
    public Optional<GroupStore> find(String owner) {
        structure.lock();
        try {
            return Optional.ofNullable(live.get(owner));
        } finally {
            structure.unlock();
        }
    }

    @Override
    public GroupStore open(String owner) {
        structure.lock();
        try {
            LiveRange found = live.get(owner);
            if (found != null) {
                return found;
            }
            writeTakeBacks();
            int number = numbers.take();
            // No flush is needed: the assignment becomes durable no later than the range's content.
            numbers.assign(owner, number);
            return addLive(owner, new Range(number));
        } finally {
            structure.unlock();
        }
    }

    @Override
    public StagedRange stage(String owner) {
        structure.lock();
        try {
            return new Staged(new LiveRange(database, owner, new Range(numbers.take()), unflushedBytes::addAndGet));
        } finally {
            structure.unlock();
        }
    }

    @Override
    public StagedRange stageChanges(String owner) {
        structure.lock();
        try {
            if (!live.containsKey(owner)) {
                throw new IllegalArgumentException(owner + " has no range");
            }
            return new StagedUpdate(amendment(owner, numbers.take()));
        } finally {
            structure.unlock();
        }
    }

    StagedChanges amendment(String owner, int number) {
        return new StagedChanges(
                database, new LiveRange(database, owner, new Range(number), unflushedBytes::addAndGet));
    }

    @Override
    public Set<String> owners() {
        structure.lock();
        try {
            return new TreeSet<>(live.keySet());
        } finally {
            structure.unlock();
        }
    }

    @Override
    public void destroy(String owner) {
        structure.lock();
        try {
            writeTakeBacks();
            LiveRange removed = live.get(owner);
            if (removed != null) {
                numbers.remove(owner); // First, so that a retry still finds the range if this fails.
                if (interrupted.stream().anyMatch(amendment -> amendment.owner().equals(owner))) {
                    numbers.endAmending(owner);
                    interrupted.removeIf(amendment -> amendment.owner().equals(owner));
                }
                live.remove(owner);
                removed.showLatest();
                Range range = removed.range();
                removed.switchTo(null);
                drop(range);
            }
        } finally {
            structure.unlock();
        }
    }

    @Override
    public void flush() {
        structure.lock();
        try {
            writeTakeBacks();
            while (!interrupted.isEmpty()) {
                finishChanges(interrupted.remove(0));
            }
            long begun = unflushedBytes.getAndSet(0);
            try {
                database.flush();
            } catch (StorageException e) {
                unflushedBytes.addAndGet(begun);
                throw e;
            }
        } finally {
            structure.unlock();
        }
    }

    @Override
    public void eraseDeleted() {
        erasures.request();
    }

    @Override
    public boolean isFailing() {
        return database.isFailing();
    }

    /**
     * Whether a compaction has found corrupt data. Writes fail from then on, and will fail again after each reopening.
     */
    public boolean isDamaged() {
        return database.isDamaged();
    }

    @Override
    public long unflushedBytes() {
        return unflushedBytes.get();
    }

    /** Flushes, then closes. The store is closed even if the flush fails. */
    @Override
    public void close() {
        reclaimer.close();
        structure.lock();
        try {
            if (!closed) {
                closed = true;
                flush();
            }
        } finally {
            database.close();
            structure.unlock();
        }
    }

    /** Closes without flushing, which leaves the disk in the same state as a killed process would. */
    void abandon() {
        reclaimer.close();
        structure.lock();
        try {
            closed = true;
            database.close();
        } finally {
            structure.unlock();
        }
    }

    private LiveRange addLive(String owner, Range range) {
        LiveRange added = new LiveRange(database, owner, range, unflushedBytes::addAndGet);
        live.put(owner, added);
        return added;
    }

    private void deleteLeftOvers() {
        TreeSet<Integer> used = new TreeSet<>();
        live.values().forEach(store -> used.add(store.range().number()));
        for (int number : OrphanedRanges.find(database, used)) {
            numbers.delete(number);
            reclaimer.reclaim(number);
        }
    }

    private void commit(LiveRange staged) {
        structure.lock();
        try {
            Range range = staged.range();
            LiveRange current = live.get(staged.owner());
            Range old = current == null ? null : current.range();
            writeTakeBacks();
            numbers.assign(staged.owner(), range.number());
            flushOrTakeBack(() -> {
                if (old == null) {
                    numbers.remove(staged.owner());
                } else {
                    numbers.assign(staged.owner(), old.number());
                }
            });
            if (current == null) {
                addLive(staged.owner(), range);
            } else {
                current.switchTo(range);
            }
            staged.switchTo(null);
            drop(old);
        } finally {
            structure.unlock();
        }
    }

    private void flushOrTakeBack(Runnable takeBack) {
        try {
            flush();
        } catch (RuntimeException e) {
            takeBacks.add(takeBack);
            throw e;
        }
    }

    private void writeTakeBacks() {
        if (takeBacks.isEmpty()) {
            return;
        }
        structure.lock();
        try {
            while (!takeBacks.isEmpty()) {
                takeBacks.element().run();
                takeBacks.remove();
            }
        } finally {
            structure.unlock();
        }
    }

    private void finishChanges(StagedChanges amendment) {
        try {
            makeChanges(amendment);
        } catch (RuntimeException e) {
            structure.lock();
            try {
                interrupted.add(amendment);
            } finally {
                structure.unlock();
            }
            throw e;
        }
    }

    /**
     * The commit point: after this call the changes are certain to be applied. If this process can't complete them, the
     * next start does.
     */
    void beginChanges(StagedChanges amendment) {
        structure.lock();
        try {
            writeTakeBacks();
            numbers.beginAmending(amendment.owner(), amendment.changes().range().number());
            flushOrTakeBack(() -> numbers.endAmending(amendment.owner()));
            target(amendment).showAsItIs();
        } finally {
            structure.unlock();
        }
    }

    /** Applies the changes without holding the lock: that may take long, and other threads must be able to flush. */
    private void makeChanges(StagedChanges amendment) {
        LiveRange target = target(amendment);
        amendment.applyTo(target, target::stageChanges);
        structure.lock();
        try {
            numbers.endAmending(amendment.owner());
            flush();
            target.showLatest();
            discard(amendment.changes());
        } finally {
            structure.unlock();
        }
    }

    private LiveRange target(StagedChanges amendment) {
        structure.lock();
        try {
            LiveRange target = live.get(amendment.owner());
            if (target == null) {
                throw new IllegalStateException("range of " + amendment.owner() + " is gone");
            }
            return target;
        } finally {
            structure.unlock();
        }
    }

    /** Completes the staged changes that an earlier process had begun to apply. */
    private void finishAmending() {
        numbers.amended().forEach((owner, number) -> {
            if (live.containsKey(owner)) {
                LOG.info("completing interrupted changes owner={}", owner);
                makeChanges(amendment(owner, number));
            } else {
                numbers.endAmending(owner);
            }
        });
    }

    private void discard(LiveRange staged) {
        structure.lock();
        try {
            if (!closed && !staged.isGone()) {
                writeTakeBacks();
                Range range = staged.range();
                staged.switchTo(null);
                drop(range);
            }
        } finally {
            structure.unlock();
        }
    }

    /**
     * Deletes a range that no longer has an owner. The deletion becomes durable eventually, or is repeated at the next
     * start.
     */
    private void drop(@Nullable Range range) {
        if (range != null) {
            numbers.delete(range.number());
            range.dropped(() -> reclaimer.reclaim(range.number()));
        }
    }

    private final class StagedUpdate implements StagedRange {
        private final StagedChanges amendment;
        private boolean begun;

        StagedUpdate(StagedChanges amendment) {
            this.amendment = amendment;
        }

        @Override
        public WriteBatch batch() {
            return amendment.changes().batch();
        }

        @Override
        public void write(WriteBatch batch) {
            amendment.write(batch);
        }

        @Override
        public void commit() {
            beginChanges(amendment);
            begun = true;
            finishChanges(amendment);
        }

        @Override
        public void close() {
            if (!begun) {
                discard(amendment.changes());
            }
        }
    }

    private final class Staged implements StagedRange {
        private final LiveRange content;

        Staged(LiveRange content) {
            this.content = content;
        }

        @Override
        public WriteBatch batch() {
            return content.batch();
        }

        @Override
        public void write(WriteBatch batch) {
            writeTakeBacks();
            content.write(batch);
        }

        @Override
        public void commit() {
            RocksStore.this.commit(content);
        }

        @Override
        public void close() {
            discard(content);
        }
    }
}
