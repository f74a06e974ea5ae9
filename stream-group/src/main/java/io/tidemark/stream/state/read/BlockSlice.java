package io.tidemark.stream.state.read;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Living messages with consecutive sequences, in one block that is in memory.
 *
 * @param index where the first of them is in the block
 * @param count at least 1
 * @param timeNanos of the messages that have no time of their own
 */
public record BlockSlice(MessageBlock block, int index, int count, long firstSequence, long timeNanos) {
    /**
     * All that live without a gap from the block's message {@code index} on; null where that one doesn't.
     *
     * @param blockSequence of the block's first message
     */
    public static @Nullable BlockSlice from(
            MessageBlock block, int index, long blockSequence, long timeNanos, BitSet deleted) {
        int gap = deleted.nextSetBit(index);
        int count = (gap < 0 ? block.count() : gap) - index;
        return count > 0 ? new BlockSlice(block, index, count, blockSequence + index, timeNanos) : null;
    }

    /** The first of them; null for none. */
    public @Nullable BlockSlice atMost(long messages) {
        if (messages >= count) {
            return this;
        }
        return messages > 0 ? new BlockSlice(block, index, (int) messages, firstSequence, timeNanos) : null;
    }
}
