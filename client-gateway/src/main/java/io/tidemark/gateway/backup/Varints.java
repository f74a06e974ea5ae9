package io.tidemark.gateway.backup;

import java.io.DataInputStream;
import java.io.IOException;

/** Reads varints as Go's {@code encoding/binary} writes them. */
final class Varints {
    private static final int MAX_BITS = 64;

    private Varints() {}

    static long unsigned(DataInputStream in) throws IOException {
        long value = 0;
        for (int shift = 0; shift < MAX_BITS; shift += 7) {
            int octet = in.readUnsignedByte();
            value |= (long) (octet & 0x7f) << shift;
            if (octet < 0x80) {
                return value;
            }
        }
        throw new BackupException("a number of more than 64 bits");
    }

    static long signed(DataInputStream in) throws IOException {
        long value = unsigned(in);
        return value >>> 1 ^ -(value & 1);
    }
}
