package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The stored block format of streams with compression. Replicas on different runtimes may compress a block to different
 * bytes, so {@link BlockInfo} describes the uncompressed block.
 *
 * <pre>
 * 0x80, not a valid MessageBlock version | uncompressed size (4) | the deflated block
 * </pre>
 */
final class CompressedBlocks {
    private static final int MARK = 0x80;
    private static final int PREFIX = 5;
    /** Smaller blocks gain too little. They are compressed when {@code BlockCompaction} merges them. */
    private static final int MIN_BYTES = 512;

    private CompressedBlocks() {}

    /** Returns the block unchanged if compression does not make it smaller. */
    static Bytes pack(Bytes block) {
        if (block.size() < MIN_BYTES) {
            return block;
        }
        ByteBuffer packed = ByteBuffer.allocate(block.size()).put((byte) MARK).putInt(block.size());
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(block.array(), block.offset(), block.size());
            deflater.finish();
            deflater.deflate(packed);
            return deflater.finished() ? Bytes.wrap(packed.array(), 0, packed.position()) : block;
        } finally {
            deflater.end();
        }
    }

    /** Returns the block in a stored value, compressed or not. Throws {@link IllegalArgumentException} if corrupt. */
    static Bytes unpack(Bytes stored) {
        BytesReader reader = new BytesReader(stored);
        if (reader.u8() != MARK) {
            return stored;
        }
        byte[] block = new byte[reader.i32()];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(stored.array(), stored.offset() + PREFIX, stored.size() - PREFIX);
            return Bytes.wrap(block, 0, inflater.inflate(block));
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("packed block: " + e.getMessage(), e);
        } finally {
            inflater.end();
        }
    }
}
