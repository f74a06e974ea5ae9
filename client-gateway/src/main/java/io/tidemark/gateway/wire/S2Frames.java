package io.tidemark.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/** The framing that Snappy and S2 streams share. Frames are written as Snappy, which every S2 reader accepts. */
public final class S2Frames {
    public static final int COMPRESSED = 0;
    public static final int UNCOMPRESSED = 1;
    public static final int FIRST_SKIPPABLE = 0x80;
    public static final int STREAM_HEADER = 0xff;
    public static final int CHECKSUM_BYTES = 4;

    /** The most content that the compressor takes for one frame. */
    public static final int MAX_WRITTEN_BYTES = Short.MAX_VALUE;

    private S2Frames() {}

    public static byte[] streamHeader() {
        return new byte[] {(byte) STREAM_HEADER, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    }

    /** Whether the content of a stream header names one of the two formats. */
    public static boolean isKnownFormat(byte[] name) {
        return List.of("S2sTwO", "sNaPpY").contains(new String(name, StandardCharsets.US_ASCII));
    }

    /** The longest frame that a block of this size can need. */
    public static int maxFrameBytes(int blockBytes) {
        return blockBytes + blockBytes / 6 + 64;
    }

    /** Writes one frame, compressed if that makes it smaller. */
    public static void compress(byte[] block, int length, ByteBuf out) {
        ByteBuf compressed = Unpooled.buffer(maxFrameBytes(length));
        new Snappy().encode(Unpooled.wrappedBuffer(block, 0, length), compressed, length);
        if (compressed.readableBytes() < length) {
            out.writeByte(COMPRESSED)
                    .writeMediumLE(compressed.readableBytes() + CHECKSUM_BYTES)
                    .writeIntLE(checksum(block, length))
                    .writeBytes(compressed);
        } else {
            store(block, length, out);
        }
    }

    /** Writes one uncompressed frame. */
    public static void store(byte[] block, int length, ByteBuf out) {
        out.writeByte(UNCOMPRESSED)
                .writeMediumLE(length + CHECKSUM_BYTES)
                .writeIntLE(checksum(block, length))
                .writeBytes(block, 0, length);
    }

    /** The masked CRC-32C of uncompressed content. */
    public static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }
}
