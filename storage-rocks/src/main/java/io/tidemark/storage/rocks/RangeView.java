package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;

/** A view of one range, backed by a RocksDB snapshot. */
final class RangeView implements View {
    private final Database database;
    private final Range range;
    private final SharedSnapshot snapshot;
    private final ReadOptions options;
    private final Runnable free = this::free;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Created lazily. */
    private @Nullable ReadOptions cachedOnly;

    /**
     * The caller must have called {@code Database.enter()}.
     *
     * @param snapshot the view takes over one reference to the snapshot and releases it on close
     */
    RangeView(Database database, Range range, SharedSnapshot snapshot) {
        this.database = database;
        this.range = range;
        this.snapshot = snapshot;
        this.options = new ReadOptions().setSnapshot(snapshot.snapshot());
        range.viewOpened();
        database.add(free);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        enter();
        try {
            return RangeReads.get(database, range, options, table, key);
        } finally {
            database.leave();
        }
    }

    @Override
    public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
        return cursor(new RangeCursor.Walk(table, from, to, RangeCursor.Direction.FORWARD));
    }

    @Override
    public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
        return cursor(new RangeCursor.Walk(table, from, to, RangeCursor.Direction.BACKWARD));
    }

    @Override
    public Cursor scrub(Table table, Bytes from, @Nullable Bytes to) {
        return cursor(new RangeCursor.Walk(table, from, to, RangeCursor.Direction.SCRUB));
    }

    @Override
    public Reads inMemory() {
        return new Reads() {
            @Override
            public @Nullable Bytes get(Table table, Bytes key) {
                enter();
                try {
                    return RangeReads.get(database, range, cachedOnly(), table, key);
                } finally {
                    database.leave();
                }
            }

            @Override
            public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
                throw new NotInMemoryException("walk through " + table.name(), null);
            }

            @Override
            public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
                return scan(table, from, to);
            }
        };
    }

    private ReadOptions cachedOnly() {
        ReadOptions known = cachedOnly;
        if (known == null) {
            known = new ReadOptions().setSnapshot(snapshot.snapshot()).setReadTier(ReadTier.BLOCK_CACHE_TIER);
            cachedOnly = known;
        }
        return known;
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            database.release(free);
            range.viewClosed();
        }
    }

    private Cursor cursor(RangeCursor.Walk walk) {
        enter();
        try {
            return RangeReads.cursor(database, range, snapshot.snapshot(), walk);
        } finally {
            database.leave();
        }
    }

    private void enter() {
        database.enter();
        if (!options.isOwningHandle()) {
            database.leave();
            throw new IllegalStateException("view is closed");
        }
    }

    private void free() {
        options.close();
        if (cachedOnly != null) {
            cachedOnly.close();
        }
        snapshot.release();
    }
}
