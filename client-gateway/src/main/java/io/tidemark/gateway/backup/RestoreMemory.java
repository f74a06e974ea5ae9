package io.tidemark.gateway.backup;

/** The heap budget that all restores on a node share. Thread-safe. */
public final class RestoreMemory {
    private long left;

    public RestoreMemory(long bytes) {
        left = bytes;
    }

    /** Reserves the bytes. Returns false, and reserves nothing, if too few are left. */
    public synchronized boolean take(long bytes) {
        boolean fits = bytes <= left;
        left -= fits ? bytes : 0;
        return fits;
    }

    public synchronized void giveBack(long bytes) {
        left += bytes;
    }
}
