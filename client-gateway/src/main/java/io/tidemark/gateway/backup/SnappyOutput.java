package io.tidemark.gateway.backup;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/**
 * Compresses into Snappy's framing format, which every version of nats-server reads: a header, then frames of up to 32 KB of
 * content, each with its checksum.
 */
final class SnappyOutput extends BlockOutput {
    static final int MAX_BLOCK = Short.MAX_VALUE;
    private static final byte[] HEADER = {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    private static final int COMPRESSED = 0;
    private static final int UNCOMPRESSED = 1;

    private final OutputStream out;
    private final Snappy snappy = new Snappy();

    SnappyOutput(OutputStream out) throws IOException {
        super(MAX_BLOCK);
        this.out = out;
        out.write(HEADER);
    }

    /** Completes the current frame. */
    @Override
    public void flush() throws IOException {
        endBlock();
        out.flush();
    }

    @Override
    public void close() throws IOException {
        flush();
        out.close();
    }

    @Override
    protected void writeBlock(byte[] block, int filled) throws IOException {
        ByteBuf compressed = Unpooled.buffer(filled + filled / 6 + 32);
        snappy.reset();
        snappy.encode(Unpooled.wrappedBuffer(block, 0, filled), compressed, filled);
        boolean isSmaller = compressed.readableBytes() < filled;
        byte[] content = isSmaller ? compressed.array() : block;
        int size = isSmaller ? compressed.readableBytes() : filled;
        int checksum = checksum(block, filled);
        out.write(isSmaller ? COMPRESSED : UNCOMPRESSED);
        writeLittleEndian(size + 4, 3);
        writeLittleEndian(checksum, 4);
        out.write(content, 0, size);
    }

    private void writeLittleEndian(int value, int bytes) throws IOException {
        for (int i = 0; i < bytes; i++) {
            out.write(value >>> 8 * i);
        }
    }

    /** The masked CRC-32C of uncompressed content. */
    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }
}
