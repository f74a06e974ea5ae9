/**
 * The interface of a node's local, ordered key-value store. The implementations are in {@code rocks} and {@code
 * memory}.
 *
 * <p>A {@link io.tidemark.storage.Store} holds one key range per owner (a Raft group); a {@link
 * io.tidemark.storage.GroupStore} reads and writes that range. Keys and values are {@link io.tidemark.storage.Bytes};
 * keys are ordered as unsigned bytes. One thread writes a range (the group's apply thread); any thread may open a
 * {@link io.tidemark.storage.View}. Writes become durable with the next {@link io.tidemark.storage.Store#flush()},
 * atomically across all tables. This package has no knowledge of streams or Raft.
 */
@NullMarked
package io.tidemark.storage;

import org.jspecify.annotations.NullMarked;
