/**
 * The RocksDB implementation of the store: {@link io.tidemark.storage.rocks.RocksStore}. No other package depends on
 * RocksDB.
 *
 * <p>There is one database per node and one column family per table. Data is written without a write-ahead log, because
 * the Raft log serves as one. A key consists of its range number (4 bytes) and the key within the range. Two locks are
 * taken in this order: {@code RocksStore.structure} (range assignments and flushes) and {@code Database.lifetime}
 * (native objects).
 */
@NullMarked
package io.tidemark.storage.rocks;

import org.jspecify.annotations.NullMarked;
