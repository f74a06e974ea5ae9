/**
 * The in-memory store, mainly for tests and simulations: {@link io.tidemark.storage.memory.MemoryStore}. It can simulate a
 * power loss by discarding unflushed writes.
 */
@NullMarked
package io.tidemark.storage.memory;

import org.jspecify.annotations.NullMarked;
