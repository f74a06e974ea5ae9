package io.tidemark.stream.state.table;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.function.Supplier;

/** A cache of recently read blocks, for later reads of other messages in them. */
public interface ReadBlocks {
    /** Caches nothing. */
    ReadBlocks NONE = (version, read) -> read.get();

    /** Returns the cached block, or loads the block with {@code read}. */
    MessageBlock find(Version version, Supplier<MessageBlock> read);

    /**
     * Identifies a block's bytes. A block is rewritten under the same sequence when messages are erased or moved.
     *
     * @param index with {@code term}, identifies the log entry that wrote the bytes
     */
    record Version(int stream, long firstSequence, long index, long term, int checksum) {}
}
