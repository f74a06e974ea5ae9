package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Table;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A cursor over part of one range, backed by a RocksDB iterator. */
final class RangeCursor implements Cursor {
    enum Direction {
        FORWARD,
        BACKWARD,
        /** Forward, as {@link io.tidemark.storage.View#scrub} describes. */
        SCRUB
    }

    /** @param to exclusive; null means to the end of the range */
    record Walk(Table table, Bytes from, @Nullable Bytes to, Direction direction) {}

    private enum Place {
        BEFORE_THE_FIRST,
        AT_AN_ENTRY,
        BEHIND_THE_LAST
    }

    private final Database database;
    private final int range;
    private final Walk walk;
    private final Slice lower;
    private final Slice upper;
    private final ReadOptions options;
    private final RocksIterator entries;
    private final Runnable free;
    private Place place = Place.BEFORE_THE_FIRST;
    private @Nullable Bytes key;
    private @Nullable Bytes value;

    /** The error from reading the current entry's value, if any. The iterator is invalid while this is set. */
    private @Nullable CorruptException damagedValue;

    private RangeCursor(Database database, int range, @Nullable Snapshot snapshot, Walk walk) {
        this.database = database;
        this.range = range;
        this.walk = walk;
        lower = new Slice(RangeKeys.key(range, walk.from()));
        upper = new Slice(RangeKeys.end(range, walk.to()));
        options = new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
        options.setFillCache(walk.direction() != Direction.SCRUB);
        if (snapshot != null) {
            options.setSnapshot(snapshot);
        }
        entries = database.rocks().newIterator(database.family(walk.table()), options);
        free = this::free;
    }

    /** The caller must have called {@code Database.enter()}. */
    static RangeCursor open(Database database, int range, @Nullable Snapshot snapshot, Walk walk) {
        database.family(walk.table());
        RangeCursor cursor = new RangeCursor(database, range, snapshot, walk);
        database.add(cursor.free);
        return cursor;
    }

    @Override
    public boolean next() {
        if (place == Place.BEHIND_THE_LAST) {
            return false;
        }
        enter();
        try {
            step();
            key = null;
            value = null;
            damagedValue = null;
            if (entries.isValid()) {
                place = Place.AT_AN_ENTRY;
                return true;
            }
            place = Place.BEHIND_THE_LAST;
            entries.status();
            return false;
        } catch (RocksDBException e) {
            RuntimeException failure =
                    Failures.ofRead("walk through " + walk.table().name(), e);
            if (walk.direction() == Direction.SCRUB && failure instanceof CorruptException damage && isInValue(e)) {
                // RocksDB's Java API has no key-only scan, but the iterator keeps the key whose value it failed to
                // read.
                key = RangeKeys.withoutRange(entries.key());
                damagedValue = damage;
                place = Place.AT_AN_ENTRY;
                return true;
            }
            throw failure;
        } finally {
            database.leave();
        }
    }

    /**
     * RocksDB's message includes the file name for every table file failure, and the word "blob" for every blob file
     * failure.
     */
    private static boolean isInValue(RocksDBException e) {
        String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("blob") && !message.contains(".sst");
    }

    @Override
    public Bytes key() {
        if (key == null) {
            enterAtEntry();
            try {
                key = RangeKeys.withoutRange(entries.key());
            } finally {
                database.leave();
            }
        }
        return key;
    }

    @Override
    public Bytes value() {
        if (damagedValue != null) {
            throw damagedValue;
        }
        if (value == null) {
            enterAtEntry();
            try {
                value = Bytes.wrap(entries.value());
            } finally {
                database.leave();
            }
        }
        return value;
    }

    @Override
    public void close() {
        database.release(free);
    }

    private void step() {
        boolean forward = walk.direction() != Direction.BACKWARD;
        if (damagedValue != null) {
            entries.seek(RangeKeys.key(range, key().concat(Bytes.wrap(new byte[1]))));
        } else if (place == Place.AT_AN_ENTRY) {
            if (forward) {
                entries.next();
            } else {
                entries.prev();
            }
        } else if (forward) {
            entries.seekToFirst();
        } else {
            entries.seekToLast();
        }
    }

    private void enterAtEntry() {
        if (place != Place.AT_AN_ENTRY) {
            throw new IllegalStateException("not at an entry");
        }
        enter();
    }

    private void enter() {
        database.enter();
        if (!entries.isOwningHandle()) {
            database.leave();
            throw new IllegalStateException("cursor is closed");
        }
    }

    private void free() {
        entries.close();
        options.close();
        upper.close();
        lower.close();
    }
}
