package io.tidemark.gateway.wire;

import java.util.zip.DataFormatException;

/** Decodes one block of Snappy or of its extension S2, which adds repeated offsets and blocks of up to 4 MB. */
public final class S2Block {
    public static final int MAX_BYTES = 4 << 20;

    private final byte[] from;
    private final int decodedBytes;
    private int next;
    private byte[] to = new byte[0];
    private int size;
    private int offset;

    /** Reads only the block's length. */
    public S2Block(byte[] from) throws DataFormatException {
        this.from = from;
        long length = 0;
        int shift = 0;
        int octet;
        do {
            if (next == from.length) {
                throw new DataFormatException("a compressed block is damaged");
            }
            octet = octet();
            length |= (long) (octet & 0x7f) << shift;
            shift += 7;
        } while (octet >= 0x80 && shift < 35);
        if (length > MAX_BYTES) {
            throw new DataFormatException("a compressed block of " + length + " bytes");
        }
        decodedBytes = (int) length;
    }

    public int decodedBytes() {
        return decodedBytes;
    }

    /** Call once. */
    public byte[] decode() throws DataFormatException {
        to = new byte[decodedBytes];
        try {
            while (next < from.length) {
                element();
            }
        } catch (IndexOutOfBoundsException outside) {
            DataFormatException damaged = new DataFormatException("a compressed block is damaged");
            damaged.initCause(outside);
            throw damaged;
        }
        if (size < to.length) {
            throw new DataFormatException("a compressed block is cut off");
        }
        return to;
    }

    private void element() throws DataFormatException {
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
    private void nearCopy(int tag) throws DataFormatException {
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

    private void copy(int distance, int length) throws DataFormatException {
        if (distance <= 0 || distance > size) {
            throw new DataFormatException("a compressed block refers to what isn't there");
        }
        offset = distance;
        int start = size - distance;
        int end = size + length;
        // A copy may overlap its own output, so each step takes only the bytes that exist.
        while (size < end) {
            int step = Math.min(end - size, size - start);
            System.arraycopy(to, start, to, size, step);
            size += step;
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
