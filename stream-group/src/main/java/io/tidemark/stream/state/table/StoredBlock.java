package io.tidemark.stream.state.table;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.BitSet;

/**
 * A block of a stream's messages, with consecutive sequences starting at {@code firstSequence}.
 *
 * @param deleted offsets of the deleted messages; a copy that the caller owns
 */
public record StoredBlock(long firstSequence, long timeNanos, BitSet deleted, MessageBlock block) {}
