package io.tidemark.stream.model;

/** Caps client-supplied durations. They can be as long as 2^63-1 nanoseconds, and deadlines must not overflow. */
public final class Durations {
    /** About a hundred years. */
    private static final long LONGEST_NANOS = 3_155_760_000_000_000_000L;

    private Durations() {}

    /** Caps the duration at about 100 years, so that adding it to any clock value cannot overflow. */
    public static long bounded(long nanos) {
        return Math.min(nanos, LONGEST_NANOS);
    }
}
