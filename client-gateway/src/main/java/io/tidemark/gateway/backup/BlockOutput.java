package io.tidemark.gateway.backup;

import java.io.IOException;
import java.io.OutputStream;

/** An output stream that splits its data into fixed-size blocks. Not thread-safe. */
public abstract class BlockOutput extends OutputStream {
    private final byte[] block;
    private int filled;

    protected BlockOutput(int blockSize) {
        block = new byte[blockSize];
    }

    /**
     * Writes the next block.
     *
     * @param block reused after the call
     * @param size smaller than the array only if {@link #endBlock} was called
     */
    protected abstract void writeBlock(byte[] block, int size) throws IOException;

    /** Writes any buffered bytes as a short block. */
    protected final void endBlock() throws IOException {
        if (filled > 0) {
            int size = filled;
            filled = 0;
            writeBlock(block, size);
        }
    }

    @Override
    public final void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public final void write(byte[] bytes, int offset, int length) throws IOException {
        int at = offset;
        int left = length;
        while (left > 0) {
            int taken = Math.min(left, block.length - filled);
            System.arraycopy(bytes, at, block, filled, taken);
            at += taken;
            left -= taken;
            filled += taken;
            if (filled == block.length) {
                endBlock();
            }
        }
    }
}
