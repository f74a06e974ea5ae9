package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows of one store that a database would touch. A deleted row counts for every scan that passes it, like a
 * tombstone in RocksDB before a compaction.
 */
public final class VisitedRows {
    private final Map<Table, NavigableSet<Bytes>> deleted = new HashMap<>();
    private long count;
    private long bytes;
    private long ranges;

    /** Rows read, skipped and written since the last call. */
    public long take() {
        long taken = count;
        count = 0;
        bytes = 0;
        return taken;
    }

    /** The size of the values read and written since the last {@link #take}. */
    long bytes() {
        return bytes;
    }

    /** The number of range deletions. Each slows down all reads of its table until the table is flushed. */
    public long ranges() {
        return ranges;
    }

    /** Wraps the store so that its batches count. */
    public GroupStore counting(GroupStore store) {
        return new GroupStore() {
            @Override
            public String owner() {
                return store.owner();
            }

            @Override
            public View view() {
                return store.view();
            }

            @Override
            public WriteBatch batch() {
                return new Counting(store.batch());
            }

            @Override
            public void write(WriteBatch batch) {
                store.write(counted(batch));
            }

            @Override
            public @Nullable Bytes get(Table table, Bytes key) {
                return store.get(table, key);
            }

            @Override
            public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
                return store.scan(table, from, to);
            }

            @Override
            public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
                return store.scanBackward(table, from, to);
            }
        };
    }

    /** Unwraps a counting batch to the store's own batch. */
    static WriteBatch counted(WriteBatch batch) {
        return ((Counting) batch).batch;
    }

    private NavigableSet<Bytes> deleted(Table table) {
        return deleted.computeIfAbsent(table, unused -> new TreeSet<>(Comparator.naturalOrder()));
    }

    private final class Counting implements WriteBatch {
        private final WriteBatch batch;

        Counting(WriteBatch batch) {
            this.batch = batch;
        }

        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
            count++;
            Bytes value = batch.get(table, key);
            bytes += value == null ? 0 : value.size();
            return value;
        }

        @Override
        public void put(Table table, Bytes key, Bytes value) {
            count++;
            bytes += value.size();
            deleted(table).remove(key);
            batch.put(table, key, value);
        }

        @Override
        public void delete(Table table, Bytes key) {
            count++;
            deleted(table).add(key);
            batch.delete(table, key);
        }

        @Override
        public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
            count++;
            ranges++;
            (to == null ? deleted(table).tailSet(from, true) : deleted(table).subSet(from, to)).clear();
            batch.deleteRange(table, from, to);
        }

        @Override
        public boolean isEmpty() {
            return batch.isEmpty();
        }

        @Override
        public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
            return new CountingCursor(batch.scan(table, from, to), between(table, from, to));
        }

        @Override
        public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
            return new CountingCursor(
                    batch.scanBackward(table, from, to),
                    between(table, from, to).descendingSet());
        }

        private NavigableSet<Bytes> between(Table table, Bytes from, @Nullable Bytes to) {
            return to == null
                    ? deleted(table).tailSet(from, true)
                    : deleted(table).subSet(from, true, to, false);
        }
    }

    /** Counts the deleted rows before each live one. */
    private final class CountingCursor implements Cursor {
        private final Cursor cursor;
        private final NavigableSet<Bytes> deleted;
        private @Nullable Bytes passed;

        CountingCursor(Cursor cursor, NavigableSet<Bytes> deleted) {
            this.cursor = cursor;
            this.deleted = deleted;
        }

        @Override
        public boolean next() {
            NavigableSet<Bytes> ahead = passed == null ? deleted : deleted.tailSet(passed, false);
            boolean found = cursor.next();
            count += 1 + (found ? ahead.headSet(cursor.key(), false) : ahead).size();
            passed = found ? cursor.key() : passed;
            return found;
        }

        @Override
        public Bytes key() {
            return cursor.key();
        }

        @Override
        public Bytes value() {
            Bytes value = cursor.value();
            bytes += value.size();
            return value;
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
