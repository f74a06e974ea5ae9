package io.tidemark.stream.state.table;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.BitSet;

/**
 * A block of a stream's messages, with consecutive sequences from {@code firstSequence} on.
 *
 * @param deleted positions that are gone; the caller's own
 */
public record StoredBlock(long firstSequence, long timeNanos, BitSet deleted, MessageBlock block) {}
