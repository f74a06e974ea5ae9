package io.tidemark.storage.rocks;

import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** One RocksDB write batch: a batch's changes, with each key prefixed by the range number. */
final class NativeBatch implements BufferedBatch.Target, AutoCloseable {
    private final Database database;
    private final int range;
    private final WriteBatch batch;

    /** @param bytes the estimated size of the changes */
    NativeBatch(Database database, int range, long bytes) {
        this.database = database;
        this.range = range;
        this.batch = new WriteBatch((int) Math.min(bytes + bytes / 4 + 256, 4 << 20));
    }

    @Override
    public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
        if (table.values() == Table.Values.LARGE) {
            database.deletions().span(table, range, RangeKeys.key(range, from), RangeKeys.end(range, to));
        }
        deleteSpan(table, from, to);
    }

    private void deleteSpan(Table table, Bytes from, @Nullable Bytes to) {
        try {
            batch.deleteRange(database.family(table), RangeKeys.key(range, from), RangeKeys.end(range, to));
        } catch (RocksDBException e) {
            throw Failures.of("delete a range of " + table.name(), e);
        }
    }

    @Override
    public void put(Table table, Bytes key, Bytes value) {
        try {
            batch.put(database.family(table), RangeKeys.key(range, key), exactly(value));
        } catch (RocksDBException e) {
            throw Failures.of("put into " + table.name(), e);
        }
    }

    @Override
    public void delete(Table table, Bytes key) {
        byte[] whole = RangeKeys.key(range, key);
        if (table.values() == Table.Values.LARGE) {
            database.deletions().key(table, range, whole);
        }
        try {
            batch.delete(database.family(table), whole);
        } catch (RocksDBException e) {
            throw Failures.of("delete from " + table.name(), e);
        }
    }

    /** Deletes the whole range in all tables. */
    void deleteAll() {
        for (Table table : database.tables()) {
            deleteSpan(table, Bytes.EMPTY, null);
        }
    }

    void write() {
        database.write(batch);
    }

    /** See {@link Database#writeSynced}. */
    void writeSynced() {
        database.writeSynced(batch);
    }

    @Override
    public void close() {
        batch.close();
    }

    private static byte[] exactly(Bytes value) {
        return value.size() == value.array().length ? value.array() : value.toArray();
    }
}
