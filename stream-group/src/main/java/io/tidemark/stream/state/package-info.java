/**
 * The Raft state machine of a stream group. State changes are pure functions of the group's key range and the commands:
 * no clocks, no randomness and no other I/O. Owned by the group's apply thread.
 *
 * <p>This package dispatches commands. {@code append} and {@code removal} execute them on the in-memory state in {@code
 * content}, {@code table} and {@code consumer} define the rows, and {@code header} parses publish headers. {@link
 * io.tidemark.stream.state.read.StreamReader} reads the same tables from any view.
 */
@NullMarked
package io.tidemark.stream.state;

import org.jspecify.annotations.NullMarked;
