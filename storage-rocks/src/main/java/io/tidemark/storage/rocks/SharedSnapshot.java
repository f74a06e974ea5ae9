package io.tidemark.storage.rocks;

import org.rocksdb.Snapshot;

/** A reference-counted RocksDB snapshot. Callers must have called {@code Database.enter()}. */
final class SharedSnapshot {
    private final Database database;
    private final Snapshot snapshot;
    private int userCount = 1;

    /** Takes a snapshot; the caller holds the first reference. */
    SharedSnapshot(Database database) {
        this.database = database;
        snapshot = database.rocks().getSnapshot();
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Adds a reference. Allowed only while another reference exists. */
    synchronized SharedSnapshot share() {
        userCount++;
        return this;
    }

    /** Must be called once per reference. */
    synchronized void release() {
        userCount--;
        if (userCount == 0) {
            database.rocks().releaseSnapshot(snapshot);
            snapshot.close();
        }
    }
}
