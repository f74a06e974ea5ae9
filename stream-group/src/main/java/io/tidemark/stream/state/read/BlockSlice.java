package io.tidemark.stream.state.read;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A run of live messages with consecutive sequences in one in-memory block.
 *
 * @param index the offset of the first message in the block
 * @param count at least 1
 * @param timeNanos the timestamp of messages that have none of their own
 */
public record BlockSlice(MessageBlock block, int index, int count, long firstSequence, long timeNanos) {
    /**
     * The longest run of live messages that starts at {@code index}; null if that message is deleted.
     *
     * @param blockSequence the sequence of the block's first message
     */
    public static @Nullable BlockSlice from(
            MessageBlock block, int index, long blockSequence, long timeNanos, BitSet deleted) {
        int gap = deleted.nextSetBit(index);
        int count = (gap < 0 ? block.count() : gap) - index;
        return count > 0 ? new BlockSlice(block, index, count, blockSequence + index, timeNanos) : null;
    }

    /** A slice with at most the first {@code messages} messages; null if that is none. */
    public @Nullable BlockSlice atMost(long messages) {
        if (messages >= count) {
            return this;
        }
        return messages > 0 ? new BlockSlice(block, index, (int) messages, firstSequence, timeNanos) : null;
    }
}
