package io.tidemark.node.process;

import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * Detects a full heap before an allocation fails. The reserve is softly referenced, so every collector frees it before
 * throwing {@code OutOfMemoryError}, which leaves the node enough room to close. No reserve is held until the heap has
 * grown to half its limit. Used by one thread.
 */
public final class HeapReserve {
    private static final long BYTES_MAX = 256L << 20;

    /** Small enough for any gap in the heap. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final Runtime heap = Runtime.getRuntime();
    private @Nullable SoftReference<byte[][]> reserve;

    /** Call several times a second: the collector clears an unused soft reference even without memory pressure. */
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
        System.gc(); // A concurrent collector also clears the reserve when it merely lags.
        return !hasRoom();
    }

    private boolean hasRoom() {
        return heap.totalMemory() - heap.freeMemory() < heap.maxMemory() / 4 * 3;
    }
}
