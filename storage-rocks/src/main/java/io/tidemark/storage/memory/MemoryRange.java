package io.tidemark.storage.memory;

import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The content of one range at one moment. Immutable. */
record MemoryRange(Map<Table, TreePMap<Bytes, Bytes>> tables) implements View {
    static final MemoryRange EMPTY = new MemoryRange(Map.of());

    MemoryRange {
        tables = Map.copyOf(tables);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        return rows(table).get(key);
    }

    @Override
    public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
        TreePMap<Bytes, Bytes> rows = rows(table);
        return new RowCursor(from, to, last -> last == null ? rows.ceilingEntry(from) : rows.higherEntry(last));
    }

    @Override
    public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
        TreePMap<Bytes, Bytes> rows = rows(table);
        return new RowCursor(from, to, last -> {
            Bytes bound = last == null ? to : last;
            if (bound != null) {
                return rows.lowerEntry(bound);
            }
            return rows.isEmpty() ? null : rows.lastEntry(); // TreePMap throws if it is empty.
        });
    }

    @Override
    public Reads inMemory() {
        return this;
    }

    MemoryRange with(BufferedBatch batch) {
        Changed changed = new Changed(new HashMap<>(tables));
        batch.copyTo(changed);
        changed.tables.values().removeIf(Map::isEmpty);
        return new MemoryRange(changed.tables);
    }

    @Override
    public void close() {}

    private TreePMap<Bytes, Bytes> rows(Table table) {
        return tables.getOrDefault(table, TreePMap.empty());
    }

    private record Changed(Map<Table, TreePMap<Bytes, Bytes>> tables) implements BufferedBatch.Target {
        @Override
        public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
            if (to == null || from.compareTo(to) < 0) {
                tables.computeIfPresent(
                        table,
                        (same, rows) ->
                                rows.minusAll((to == null ? rows.tailMap(from) : rows.subMap(from, to)).keySet()));
            }
        }

        @Override
        public void put(Table table, Bytes key, Bytes value) {
            tables.put(table, tables.getOrDefault(table, TreePMap.empty()).plus(key, value));
        }

        @Override
        public void delete(Table table, Bytes key) {
            tables.computeIfPresent(table, (same, rows) -> rows.minus(key));
        }
    }

    private interface Step {
        /** The row after the one with this key; for a null key, the first row. */
        Map.@Nullable Entry<Bytes, Bytes> after(@Nullable Bytes last);
    }

    private static final class RowCursor implements Cursor {
        private final Bytes from;
        private final @Nullable Bytes to;
        private final Step step;
        private Map.@Nullable Entry<Bytes, Bytes> row;
        private boolean ended;

        RowCursor(Bytes from, @Nullable Bytes to, Step step) {
            this.from = from;
            this.to = to;
            this.step = step;
        }

        @Override
        public boolean next() {
            if (!ended) {
                Map.Entry<Bytes, Bytes> next = step.after(row == null ? null : row.getKey());
                row = next != null && isInRange(next.getKey()) ? next : null;
                ended = row == null;
            }
            return !ended;
        }

        private boolean isInRange(Bytes key) {
            return key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
        }

        @Override
        public Bytes key() {
            return row().getKey();
        }

        @Override
        public Bytes value() {
            return row().getValue();
        }

        @Override
        public void close() {
            ended = true;
        }

        private Map.Entry<Bytes, Bytes> row() {
            if (row == null) {
                throw new IllegalStateException("not at an entry");
            }
            return row;
        }
    }
}
