package io.tidemark.storage.rocks;

import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The RocksDB implementation of one owner's range. Also backs a staged range, which isn't assigned to its owner yet.
 */
final class LiveRange implements GroupStore {
    private final Database database;
    private final String owner;
    private final LongConsumer writtenBytes;

    /** Null after the range is dropped. Read under the database's read lock, changed under its write lock. */
    private @Nullable Range range;

    /**
     * The snapshot that views show while staged changes are applied in steps; null if views show the latest writes.
     * Guarded like {@code range}.
     */
    private @Nullable SharedSnapshot shown;

    private final Runnable freeShown = this::freeShown;

    LiveRange(Database database, String owner, Range range, LongConsumer writtenBytes) {
        this.database = database;
        this.owner = owner;
        this.range = range;
        this.writtenBytes = writtenBytes;
    }

    @Override
    public String owner() {
        return owner;
    }

    @Override
    public View view() {
        database.enter();
        try {
            SharedSnapshot now = shown;
            return new RangeView(database, range(), now == null ? new SharedSnapshot(database) : now.share());
        } finally {
            database.leave();
        }
    }

    @Override
    public WriteBatch batch() {
        return new BufferedBatch(this);
    }

    @Override
    public void write(WriteBatch batch) {
        write(batch, false);
    }

    /** Writes changes that views don't show yet. */
    void stageChanges(WriteBatch batch) {
        write(batch, true);
    }

    private void write(WriteBatch batch, boolean isAmending) {
        BufferedBatch changes = BufferedBatch.take(batch, this);
        database.enter();
        if (shown != null && !isAmending) {
            database.leave();
            throw new IllegalStateException("the range of " + owner + " is being changed");
        }
        try (NativeBatch entries = new NativeBatch(database, range().number(), changes.bytes())) {
            changes.copyTo(entries);
            entries.write();
        } finally {
            database.leave();
        }
        countWritten(changes.bytes());
    }

    void countWritten(long bytes) {
        writtenBytes.accept(bytes);
    }

    /** Pins the current content: new views show it until {@link #showLatest} is called. */
    void showAsItIs() {
        database.exclusively(() -> {
            if (shown == null) {
                shown = new SharedSnapshot(database);
                database.add(freeShown);
            }
        });
    }

    void showLatest() {
        database.exclusively(() -> database.release(freeShown));
    }

    private void freeShown() {
        if (shown != null) {
            shown.release();
            shown = null;
        }
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        database.enter();
        try {
            return RangeReads.get(database, range(), database.latest(), table, key);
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

    /** The caller must hold the database's read lock or have exclusive access. */
    Range range() {
        if (range == null) {
            throw new IllegalStateException("range of " + owner + " is gone");
        }
        return range;
    }

    /** @param next null if the owner no longer has a range */
    void switchTo(@Nullable Range next) {
        database.exclusively(() -> range = next);
    }

    boolean isGone() {
        database.enter();
        try {
            return range == null;
        } finally {
            database.leave();
        }
    }

    private Cursor cursor(RangeCursor.Walk walk) {
        database.enter();
        try {
            return RangeReads.cursor(database, range(), null, walk);
        } finally {
            database.leave();
        }
    }
}
