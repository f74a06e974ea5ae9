package io.tidemark.gateway.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** 64-bit HighwayHash, the checksum of nats-server's message blocks. Not thread-safe. */
final class HighwayHash {
    private static final int PACKET = 32;
    private static final long[] INIT_0 = {
        0xdbe6d5d5fe4cce2fL, 0xa4093822299f31d0L, 0x13198a2e03707344L, 0x243f6a8885a308d3L
    };
    private static final long[] INIT_1 = {
        0x3bd39e10cb0ef593L, 0xc0acf169b5f18a8cL, 0xbe5466cf34e90c6cL, 0x452821e638d01377L
    };

    private final long[] key = new long[4];
    private final long[] v0 = new long[4];
    private final long[] v1 = new long[4];
    private final long[] mul0 = new long[4];
    private final long[] mul1 = new long[4];
    private final byte[] packet = new byte[PACKET];
    private int filled;

    HighwayHash(byte[] key) {
        ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(this.key);
        reset();
    }

    /** nats-server derives the key by hashing a name: the stream's, or the stream's plus a block number. */
    static HighwayHash keyed(String name) {
        try {
            return new HighwayHash(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private void reset() {
        filled = 0;
        for (int i = 0; i < 4; i++) {
            mul0[i] = INIT_0[i];
            mul1[i] = INIT_1[i];
            v0[i] = INIT_0[i] ^ key[i];
            v1[i] = INIT_1[i] ^ Long.rotateLeft(key[i], 32);
        }
    }

    HighwayHash update(byte[] data, int offset, int length) {
        int at = offset;
        int left = length;
        while (left > 0) {
            int taken = Math.min(left, PACKET - filled);
            System.arraycopy(data, at, packet, filled, taken);
            at += taken;
            left -= taken;
            filled += taken;
            if (filled == PACKET) {
                mix(packet);
                filled = 0;
            }
        }
        return this;
    }

    /** Returns the hash of the data added since the last call, and resets the state. */
    long finish() {
        if (filled > 0) {
            mixRemainder();
        }
        for (int i = 0; i < 4; i++) {
            mix(
                    Long.rotateLeft(v0[2], 32),
                    Long.rotateLeft(v0[3], 32),
                    Long.rotateLeft(v0[0], 32),
                    Long.rotateLeft(v0[1], 32));
        }
        long hash = v0[0] + v1[0] + mul0[0] + mul1[0];
        reset();
        return hash;
    }

    private void mixRemainder() {
        int size = filled;
        for (int i = 0; i < 4; i++) {
            v0[i] += ((long) size << 32) + size;
            int low = Integer.rotateLeft((int) v1[i], size);
            int high = Integer.rotateLeft((int) (v1[i] >>> 32), size);
            v1[i] = (long) high << 32 | low & 0xffffffffL;
        }
        byte[] last = new byte[PACKET];
        int whole = size & ~3;
        int rest = size & 3;
        System.arraycopy(packet, 0, last, 0, whole);
        if ((size & 16) != 0) {
            System.arraycopy(packet, size - 4, last, 28, 4);
        } else if (rest != 0) {
            last[16] = packet[whole];
            last[17] = packet[whole + (rest >> 1)];
            last[18] = packet[whole + rest - 1];
        }
        mix(last);
    }

    private void mix(byte[] from) {
        ByteBuffer lanes = ByteBuffer.wrap(from).order(ByteOrder.LITTLE_ENDIAN);
        mix(lanes.getLong(0), lanes.getLong(8), lanes.getLong(16), lanes.getLong(24));
    }

    private void mix(long lane0, long lane1, long lane2, long lane3) {
        mix(0, lane0);
        mix(1, lane1);
        mix(2, lane2);
        mix(3, lane3);
        zipper(v1, v0, 0);
        zipper(v1, v0, 2);
        zipper(v0, v1, 0);
        zipper(v0, v1, 2);
    }

    private void mix(int i, long lane) {
        v1[i] += mul0[i] + lane;
        mul0[i] ^= (v1[i] & 0xffffffffL) * (v0[i] >>> 32);
        v0[i] += mul1[i];
        mul1[i] ^= (v0[i] & 0xffffffffL) * (v1[i] >>> 32);
    }

    /** Adds the shuffled bytes of two lanes to two others. */
    private static void zipper(long[] from, long[] to, int at) {
        long b = from[at];
        long c = from[at + 1];
        to[at] += octet(b, 3, 0)
                | octet(c, 4, 1)
                | octet(b, 2, 2)
                | octet(b, 5, 3)
                | octet(c, 6, 4)
                | octet(b, 1, 5)
                | octet(c, 7, 6)
                | octet(b, 0, 7);
        to[at + 1] += octet(c, 3, 0)
                | octet(b, 4, 1)
                | octet(c, 2, 2)
                | octet(c, 5, 3)
                | octet(c, 1, 4)
                | octet(b, 6, 5)
                | octet(c, 0, 6)
                | octet(b, 7, 7);
    }

    private static long octet(long lane, int from, int to) {
        return (lane >>> 8 * from & 0xff) << 8 * to;
    }
}
