package io.tidemark.gateway.backup;

/** The part of the heap that all restores of a node share. Any thread. */
public final class RestoreMemory {
    private long left;

    public RestoreMemory(long bytes) {
        left = bytes;
    }

    /** False if not so much is left; then nothing is taken. */
    public synchronized boolean take(long bytes) {
        boolean fits = bytes <= left;
        left -= fits ? bytes : 0;
        return fits;
    }

    public synchronized void giveBack(long bytes) {
        left += bytes;
    }
}
