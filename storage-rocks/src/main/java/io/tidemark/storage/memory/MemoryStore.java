package io.tidemark.storage.memory;

import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Store;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An in-memory store, mainly for tests and simulations. The instance remains usable after {@link #close()}, which keeps all
 * data, and after {@link #crash()}, which keeps only flushed data.
 */
public final class MemoryStore implements Store {
    private final Map<String, MemoryGroupStore> live = new HashMap<>();
    private final Set<MemoryGroupStore> staged = new HashSet<>();
    private final AtomicLong unflushedBytes = new AtomicLong();
    private Map<String, MemoryRange> durable = Map.of();

    /** Discards all writes since the last flush. Existing group stores and staged ranges become unusable. */
    public synchronized void crash() {
        live.values().forEach(MemoryGroupStore::kill);
        live.clear();
        staged.forEach(MemoryGroupStore::kill);
        staged.clear();
        unflushedBytes.set(0);
        durable.forEach(this::addLive);
    }

    @Override
    public synchronized Optional<GroupStore> find(String owner) {
        return Optional.ofNullable(live.get(owner));
    }

    @Override
    public synchronized GroupStore open(String owner) {
        MemoryGroupStore found = live.get(owner);
        return found != null ? found : addLive(owner, MemoryRange.EMPTY);
    }

    @Override
    public synchronized StagedRange stage(String owner) {
        MemoryGroupStore content = new MemoryGroupStore(owner, MemoryRange.EMPTY, unflushedBytes::addAndGet);
        staged.add(content);
        return new Staged(content);
    }

    @Override
    public synchronized StagedRange stageChanges(String owner) {
        if (!live.containsKey(owner)) {
            throw new IllegalArgumentException(owner + " has no range");
        }
        MemoryGroupStore changes = new MemoryGroupStore(owner, MemoryRange.EMPTY, unflushedBytes::addAndGet);
        staged.add(changes);
        return new StagedUpdate(changes);
    }

    @Override
    public synchronized Set<String> owners() {
        return new TreeSet<>(live.keySet());
    }

    /** There are no files. */
    @Override
    public void eraseDeleted() {}

    @Override
    public synchronized void destroy(String owner) {
        MemoryGroupStore removed = live.remove(owner);
        if (removed != null) {
            removed.kill();
            flush();
        }
    }

    @Override
    public synchronized void flush() {
        unflushedBytes.set(0);
        Map<String, MemoryRange> content = new HashMap<>();
        live.forEach((owner, store) -> content.put(owner, store.range()));
        durable = content;
    }

    @Override
    public boolean isFailing() {
        return false;
    }

    @Override
    public long unflushedBytes() {
        return unflushedBytes.get();
    }

    /** Flushes. Existing group stores become unusable. */
    @Override
    public synchronized void close() {
        flush();
        crash();
    }

    private MemoryGroupStore addLive(String owner, MemoryRange content) {
        MemoryGroupStore added = new MemoryGroupStore(owner, content, unflushedBytes::addAndGet);
        live.put(owner, added);
        return added;
    }

    private synchronized void commit(MemoryGroupStore content) {
        MemoryGroupStore store = live.get(content.owner());
        if (store == null) {
            addLive(content.owner(), content.range());
        } else {
            store.switchTo(content.range());
        }
        drop(content);
        flush();
    }

    private synchronized void commit(MemoryGroupStore changes, List<BufferedBatch> batches) {
        changes.range(); // Throws if the store has crashed in the meantime.
        MemoryGroupStore store = live.get(changes.owner());
        if (store == null) {
            throw new IllegalStateException("range of " + changes.owner() + " is gone");
        }
        MemoryRange range = store.range();
        for (BufferedBatch batch : batches) {
            range = range.with(batch);
        }
        store.switchTo(range);
        drop(changes);
        flush();
    }

    private synchronized void drop(MemoryGroupStore content) {
        content.kill();
        staged.remove(content);
    }

    private final class StagedUpdate implements StagedRange {
        private final MemoryGroupStore changes;
        private final List<BufferedBatch> batches = new ArrayList<>();

        StagedUpdate(MemoryGroupStore changes) {
            this.changes = changes;
        }

        @Override
        public WriteBatch batch() {
            return changes.batch();
        }

        @Override
        public void write(WriteBatch batch) {
            changes.write(batch);
            batches.add((BufferedBatch) batch); // A written batch can no longer change.
        }

        @Override
        public void commit() {
            MemoryStore.this.commit(changes, batches);
        }

        @Override
        public void close() {
            drop(changes);
        }
    }

    private final class Staged implements StagedRange {
        private final MemoryGroupStore content;

        Staged(MemoryGroupStore content) {
            this.content = content;
        }

        @Override
        public WriteBatch batch() {
            return content.batch();
        }

        @Override
        public void write(WriteBatch batch) {
            content.write(batch);
        }

        @Override
        public void commit() {
            MemoryStore.this.commit(content);
        }

        @Override
        public void close() {
            drop(content);
        }
    }
}
