package io.tidemark.stream.state.table;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.function.Supplier;

/** Blocks that were read lately, for who reads some message of them next. */
public interface ReadBlocks {
    /** Keeps nothing. */
    ReadBlocks NONE = (version, read) -> read.get();

    /** The block, from {@code read} where it isn't held. */
    MessageBlock find(Version version, Supplier<MessageBlock> read);

    /**
     * Names a block's bytes: they are written anew under the same sequence where messages are erased or moved.
     *
     * @param index the entry that wrote them; {@code term} too
     */
    record Version(int stream, long firstSequence, long index, long term, int checksum) {}
}
