package io.tidemark.storage;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A batch that buffers its changes in memory until the store reads them with {@link #copyTo}. For use by store
 * implementations.
 *
 * <p>An open cursor of the batch also sees changes made ahead of its position, so entries may be deleted or written
 * during a scan. A batch is written once and must not be changed afterwards.
 */
public final class BufferedBatch implements WriteBatch {
    /** The destination of a batch's changes. A table's range deletions come before its other changes. */
    public interface Target {
        void deleteRange(Table table, Bytes from, @Nullable Bytes to);

        void put(Table table, Bytes key, Bytes value);

        void delete(Table table, Bytes key);
    }

    private final Reads base;
    private final Map<Table, TableChanges> tables = new LinkedHashMap<>();
    private long bytes;
    private boolean taken;

    /** @param base the current content of the range that the changes will be written to */
    public BufferedBatch(Reads base) {
        this.base = base;
    }

    /**
     * Marks the batch as written and returns it. Throws if the batch was created for another base or is already
     * written.
     */
    public static BufferedBatch take(WriteBatch batch, Reads base) {
        if (!(batch instanceof BufferedBatch buffered) || !buffered.base.equals(base)) {
            throw new IllegalArgumentException("batch of another range or store: " + batch);
        }
        if (buffered.taken) {
            throw new IllegalStateException("batch was written before");
        }
        buffered.taken = true;
        return buffered;
    }

    /** The total size of the keys and values added so far, including overwritten ones. */
    public long bytes() {
        return bytes;
    }

    public void copyTo(Target target) {
        tables.forEach((table, changes) -> changes.copyTo(table, target));
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        TableChanges changes = tables.get(table);
        if (changes != null) {
            TableChanges.Change change = changes.find(key);
            if (change != null) {
                return change.value();
            }
        }
        return base.get(table, key);
    }

    @Override
    public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
        return new BatchCursor(changes(table), base, new BatchCursor.Walk(table, from, to, false));
    }

    @Override
    public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
        return new BatchCursor(changes(table), base, new BatchCursor.Walk(table, from, to, true));
    }

    @Override
    public void put(Table table, Bytes key, Bytes value) {
        changes(table).put(key, value);
        bytes += key.size() + value.size();
    }

    @Override
    public void delete(Table table, Bytes key) {
        changes(table).delete(key);
        bytes += key.size();
    }

    @Override
    public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
        changes(table).deleteRange(from, to);
        bytes += from.size();
    }

    @Override
    public boolean isEmpty() {
        return tables.values().stream().allMatch(TableChanges::isEmpty);
    }

    private TableChanges changes(Table table) {
        if (taken) {
            throw new IllegalStateException("batch was written before");
        }
        return tables.computeIfAbsent(table, unused -> new TableChanges());
    }
}
