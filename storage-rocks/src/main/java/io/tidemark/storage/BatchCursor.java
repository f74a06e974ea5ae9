package io.tidemark.storage;

import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** A cursor over a range as it will be after a batch is written: merges the batch's changes with the base entries. */
final class BatchCursor implements Cursor {
    /** @param to exclusive; null means to the end */
    record Walk(Table table, Bytes from, @Nullable Bytes to, boolean backward) {
        Cursor open(Reads base) {
            return backward ? base.scanBackward(table, from, to) : base.scan(table, from, to);
        }

        /** The rest of the scan after the span, in scan direction; null if nothing remains. */
        @Nullable
        Walk behind(TableChanges.Span span) {
            if (backward) {
                return new Walk(table, from, span.from(), true);
            }
            return span.to() == null ? null : new Walk(table, span.to(), to, false);
        }
    }

    private final TableChanges changes;
    private final Reads base;
    private final Walk walk;

    /** A live view of the batch's changes within the scan bounds, in scan order. */
    private final NavigableMap<Bytes, TableChanges.Change> own;

    /** The cursor over the base entries; null once they are exhausted. */
    private @Nullable Cursor below;

    /** Whether {@link #below} is positioned at an entry that hasn't been returned yet. */
    private boolean belowIsAhead;

    private @Nullable Bytes key;

    /** The current value if it comes from the batch; null if it comes from {@link #below}. */
    private @Nullable Bytes ownValue;

    BatchCursor(TableChanges changes, Reads base, Walk walk) {
        this.changes = changes;
        this.base = base;
        this.walk = walk;
        Bytes to = walk.to();
        boolean empty = to != null && walk.from().compareTo(to) >= 0;
        NavigableMap<Bytes, TableChanges.Change> part = changes.between(walk.from(), empty ? walk.from() : to);
        this.own = walk.backward() ? part.descendingMap() : part;
        this.below = walk.open(base);
    }

    @Override
    public boolean next() {
        while (true) {
            Bytes belowKey = advanceBelow();
            Map.Entry<Bytes, TableChanges.Change> change = key == null ? own.firstEntry() : own.higherEntry(key);
            if (change == null && belowKey == null) {
                return false;
            }
            if (change == null || belowKey != null && isBefore(belowKey, change.getKey())) {
                key = belowKey;
                ownValue = null;
                belowIsAhead = false;
                return true;
            }
            key = change.getKey();
            if (key.equals(belowKey)) {
                belowIsAhead = false;
            }
            ownValue = change.getValue().value();
            if (ownValue != null) {
                return true;
            }
        }
    }

    @Override
    public Bytes key() {
        if (key == null) {
            throw new IllegalStateException("before the first entry");
        }
        return key;
    }

    @Override
    public Bytes value() {
        if (ownValue != null) {
            return ownValue;
        }
        if (below == null) {
            throw new IllegalStateException("not at an entry");
        }
        return below.value();
    }

    @Override
    public void close() {
        if (below != null) {
            below.close();
            below = null;
        }
    }

    /** The key of the next base entry that no range deletion of the batch covers; null if there is none. */
    private @Nullable Bytes advanceBelow() {
        while (below != null) {
            if (!belowIsAhead && !below.next()) {
                close();
                return null;
            }
            belowIsAhead = true;
            Bytes candidate = below.key();
            TableChanges.Span span = changes.deletedAround(candidate);
            if (span == null) {
                return candidate;
            }
            close();
            belowIsAhead = false;
            Walk rest = walk.behind(span);
            below = rest == null ? null : rest.open(base);
        }
        return null;
    }

    private boolean isBefore(Bytes left, Bytes right) {
        int order = left.compareTo(right);
        return walk.backward() ? order > 0 : order < 0;
    }
}
