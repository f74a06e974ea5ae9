package io.tidemark.stream.model;

/** Durations that clients choose. They may be as long as 2^63-1 nanoseconds, and a deadline must not overflow. */
public final class Durations {
    /** About a hundred years. */
    private static final long LONGEST_NANOS = 3_155_760_000_000_000_000L;

    private Durations() {}

    /** The same, or a time that nobody waits for; it can be added to any clock. */
    public static long bounded(long nanos) {
        return Math.min(nanos, LONGEST_NANOS);
    }
}
