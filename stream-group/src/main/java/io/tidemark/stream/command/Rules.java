package io.tidemark.stream.command;

/**
 * By which rules an entry is applied. Each entry names those of the build that proposed it: one replica may have applied it
 * before an upgrade and another one after, and both have to come to the same state. Oldest first.
 */
public enum Rules {
    /** Of entries that name none. */
    UP_TO_FORMAT_5,
    FORMAT_6;

    /** What this build proposes. */
    public static final Rules CURRENT = FORMAT_6;

    public boolean isAtLeast(Rules other) {
        return compareTo(other) >= 0;
    }
}
