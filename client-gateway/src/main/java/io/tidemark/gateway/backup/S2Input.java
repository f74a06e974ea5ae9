package io.tidemark.gateway.backup;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Decompresses Snappy's framing format and its S2 extension, which nats-server writes and which adds repeated offsets
 * and blocks of up to 4 MB. Verifies every frame's checksum; corrupt input fails with {@link BackupException}.
 */
final class S2Input extends InputStream {
    private static final int MAX_BLOCK = 4 << 20;
    private static final int MAX_FRAME = MAX_BLOCK + MAX_BLOCK / 6 + 64;
    private static final int CHECKSUM = 4;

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
            if (size > MAX_FRAME && type < 0x80) {
                throw new BackupException("a frame of " + size + " bytes");
            }
            switch (type) {
                case 0x00, 0x01 -> readBlock(type, size);
                case 0xff -> readHeader(size);
                default -> {
                    if (type < 0x80) {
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
        if (size != 6
                || !Arrays.equals(name, "S2sTwO".getBytes(java.nio.charset.StandardCharsets.US_ASCII))
                        && !Arrays.equals(name, "sNaPpY".getBytes(java.nio.charset.StandardCharsets.US_ASCII))) {
            throw new BackupException("it isn't compressed as a backup is");
        }
    }

    private void readBlock(int type, int size) throws IOException {
        if (size < CHECKSUM) {
            throw new BackupException("a frame without checksum");
        }
        kept.passes(size);
        int expected = Integer.reverseBytes(in.readInt());
        byte[] content = in.readNBytes(size - CHECKSUM);
        if (content.length < size - CHECKSUM) {
            throw new EOFException();
        }
        if (type == 0x01) {
            block = content;
            end = content.length;
        } else {
            decode(content);
        }
        if (SnappyOutput.checksum(block, end) != expected) {
            throw new BackupException("a frame's checksum is wrong");
        }
    }

    private void decode(byte[] content) throws BackupException {
        try {
            Elements elements = new Elements(content);
            block = elements.decode(kept);
            end = block.length;
        } catch (IndexOutOfBoundsException e) {
            throw new BackupException("a compressed block is damaged", e);
        }
    }

    /** Decodes the literals and copies of one compressed block. */
    private static final class Elements {
        private final byte[] from;
        private int next;
        private byte[] to = new byte[0];
        private int size;
        private int offset;

        Elements(byte[] from) {
            this.from = from;
        }

        byte[] decode(ReaderMemory kept) throws BackupException {
            long length = 0;
            int shift = 0;
            int octet;
            do {
                octet = octet();
                length |= (long) (octet & 0x7f) << shift;
                shift += 7;
            } while (octet >= 0x80 && shift < 35);
            if (length > MAX_BLOCK) {
                throw new BackupException("a compressed block of " + length + " bytes");
            }
            kept.passes(length);
            to = new byte[(int) length];
            while (next < from.length) {
                element();
            }
            if (size < to.length) {
                throw new BackupException("a compressed block is cut off");
            }
            return to;
        }

        private void element() throws BackupException {
            int tag = octet();
            switch (tag & 3) {
                case 0 -> literal(tag >> 2);
                case 1 -> nearCopy(tag);
                case 2 -> copy(littleEndian(2), (tag >> 2) + 1);
                default -> copy(littleEndian(4), (tag >> 2) + 1);
            }
        }

        private void literal(int code) {
            int length = (code < 60 ? code : littleEndian(code - 59)) + 1;
            System.arraycopy(from, next, to, size, length);
            next += length;
            size += length;
        }

        /** In S2, an offset of 0 repeats the previous offset and allows longer lengths. */
        private void nearCopy(int tag) throws BackupException {
            int distance = (tag & 0xe0) << 3 | octet();
            int code = tag >> 2 & 7;
            if (distance > 0) {
                copy(distance, code + 4);
                return;
            }
            int length = switch (code) {
                case 5 -> octet() + 8;
                case 6 -> littleEndian(2) + 260;
                case 7 -> littleEndian(3) + 65_540;
                default -> code + 4;
            };
            copy(offset, length);
        }

        private void copy(int distance, int length) throws BackupException {
            if (distance <= 0 || distance > size) {
                throw new BackupException("a compressed block refers to what isn't there");
            }
            offset = distance;
            for (int i = 0; i < length; i++) {
                to[size] = to[size - distance];
                size++;
            }
        }

        private int octet() {
            return from[next++] & 0xff;
        }

        private int littleEndian(int bytes) {
            int value = 0;
            for (int i = 0; i < bytes; i++) {
                value |= octet() << 8 * i;
            }
            return value;
        }
    }
}
