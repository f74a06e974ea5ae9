package io.tidemark.gateway.backup;

import io.tidemark.gateway.wire.S2Block;
import io.tidemark.gateway.wire.S2Frames;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.DataFormatException;

/**
 * Decompresses Snappy's framing format and its S2 extension, which nats-server writes and which adds repeated offsets
 * and blocks of up to 4 MB. Verifies every frame's checksum; corrupt input fails with {@link BackupException}.
 */
final class S2Input extends InputStream {
    private static final int MAX_FRAME = S2Frames.maxFrameBytes(S2Block.MAX_BYTES);

    private final DataInputStream in;
    private final ReaderMemory kept;
    private byte[] block = new byte[0];
    private int at;
    private int end;

    S2Input(InputStream in, ReaderMemory kept) {
        this.kept = kept;
        this.in = new DataInputStream(in);
    }

    @Override
    public int read() throws IOException {
        return at < end || nextBlock() ? block[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (at == end && !nextBlock()) {
            return -1;
        }
        int taken = Math.min(length, end - at);
        System.arraycopy(block, at, into, offset, taken);
        at += taken;
        return taken;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /** Returns false at the end. */
    private boolean nextBlock() throws IOException {
        at = 0;
        end = 0;
        while (end == 0) {
            int type = in.read();
            if (type < 0) {
                return false;
            }
            int size = in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
            if (size > MAX_FRAME && type < S2Frames.FIRST_SKIPPABLE) {
                throw new BackupException("a frame of " + size + " bytes");
            }
            switch (type) {
                case S2Frames.COMPRESSED, S2Frames.UNCOMPRESSED -> readBlock(type, size);
                case S2Frames.STREAM_HEADER -> readHeader(size);
                default -> {
                    if (type < S2Frames.FIRST_SKIPPABLE) {
                        throw new BackupException("a frame of unknown type " + type);
                    }
                    in.skipNBytes(size);
                }
            }
        }
        return true;
    }

    private void readHeader(int size) throws IOException {
        byte[] name = in.readNBytes(Math.min(size, 6));
        if (size != 6 || !S2Frames.isKnownFormat(name)) {
            throw new BackupException("it isn't compressed as a backup is");
        }
    }

    private void readBlock(int type, int size) throws IOException {
        if (size < S2Frames.CHECKSUM_BYTES) {
            throw new BackupException("a frame without checksum");
        }
        kept.passes(size);
        int expected = Integer.reverseBytes(in.readInt());
        byte[] content = in.readNBytes(size - S2Frames.CHECKSUM_BYTES);
        if (content.length < size - S2Frames.CHECKSUM_BYTES) {
            throw new EOFException();
        }
        if (type == S2Frames.UNCOMPRESSED) {
            block = content;
            end = content.length;
        } else {
            decode(content);
        }
        if (S2Frames.checksum(block, end) != expected) {
            throw new BackupException("a frame's checksum is wrong");
        }
    }

    private void decode(byte[] content) throws BackupException {
        try {
            S2Block compressed = new S2Block(content);
            kept.passes(compressed.decodedBytes());
            block = compressed.decode();
            end = block.length;
        } catch (DataFormatException damaged) {
            throw new BackupException(String.valueOf(damaged.getMessage()), damaged);
        }
    }
}
