package io.tidemark.stream.state.append;

/**
 * A deterministic pseudo-random generator for apply: SplitMix with 32-bit output. Produces the same numbers as Java
 * 17's {@code SplittableRandom}, which older builds use but whose output no specification guarantees.
 */
final class SplitMix {
    private long state;

    SplitMix(long seed) {
        state = seed;
    }

    /** Returns a value from 0 (inclusive) to {@code bound} (exclusive). The bound must be positive. */
    int nextInt(int bound) {
        if (Integer.bitCount(bound) == 1) {
            return next() & (bound - 1);
        }
        long unbiased = (1L << 31) / bound * bound;
        int drawn = next() >>> 1;
        while (drawn >= unbiased) {
            drawn = next() >>> 1;
        }
        return drawn % bound;
    }

    private int next() {
        state += 0x9e3779b97f4a7c15L;
        long mixed = (state ^ (state >>> 33)) * 0x62a9d9ed799705f5L;
        mixed = (mixed ^ (mixed >>> 28)) * 0xcb24d0a5c88c35b3L;
        return (int) (mixed >>> 32);
    }
}
