package io.tidemark.node.process;

import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * Finds out that the heap is full before anything fails for it. The reserve is held softly, so each collector gives it up
 * before it refuses memory to anybody, and the node has that room to close in. A heap that has never grown to half its limit
 * holds none. One thread.
 */
public final class HeapReserve {
    private static final long BYTES_MAX = 256L << 20;

    /** Small enough for any gap in the heap. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final Runtime heap = Runtime.getRuntime();
    private @Nullable SoftReference<byte[][]> reserve;

    /** Asked several times a second: a soft reference that nobody looks at is given up without need. */
    public boolean isUsedUp() {
        long limit = heap.maxMemory();
        if (reserve == null) {
            if (heap.totalMemory() > limit / 2 && hasRoom()) {
                reserve = new SoftReference<>(
                        new byte[(int) (Math.min(BYTES_MAX, limit / 16) / CHUNK_BYTES)][CHUNK_BYTES]);
            }
            return false;
        }
        if (reserve.get() != null) {
            if (heap.totalMemory() < limit / 4) {
                reserve = null;
            }
            return false;
        }
        reserve = null;
        System.gc(); // A concurrent collector also gives the reserve up when it only lags behind.
        return !hasRoom();
    }

    private boolean hasRoom() {
        return heap.totalMemory() - heap.freeMemory() < heap.maxMemory() / 4 * 3;
    }
}
