package io.tidemark.gateway.memory;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of bytes waiting for a connection. Small writes are joined into pieces of roughly equal size. Guarded by its
 * owner.
 */
public final class ChunkQueue {
    private static final int FIRST_CAPACITY = 1024;

    private final int fullBytes;
    private final Deque<Bytes> sealed = new ArrayDeque<>(0);
    private @Nullable BytesWriter open;
    private int nextCapacity = FIRST_CAPACITY;

    public ChunkQueue(int fullBytes) {
        this.fullBytes = fullBytes;
    }

    /** The open piece, for the next write. */
    public BytesWriter open() {
        BytesWriter present = open;
        if (present == null) {
            present = new BytesWriter(nextCapacity);
            open = present;
        }
        return present;
    }

    /** True if the next write starts a new piece. */
    public boolean isBetween() {
        return open == null;
    }

    /**
     * Seals the open piece if another write like the last might not fit, since growing would copy it. Returns true if
     * it was sealed.
     */
    public boolean sealIfFull(int lastWriteBytes) {
        boolean isFull = open != null && open.size() + lastWriteBytes + lastWriteBytes / 2 > fullBytes;
        if (isFull) {
            seal();
        }
        return isFull;
    }

    /** Adds the bytes as a separate piece, without copying. */
    public void add(Bytes piece) {
        seal();
        sealed.addLast(piece);
    }

    /** Removes and returns the oldest piece; null if there is none. */
    public @Nullable Bytes take() {
        if (sealed.isEmpty()) {
            seal();
        }
        return sealed.pollFirst();
    }

    /** Returns the unused rest of a taken piece to the front of the queue. */
    public void giveBack(Bytes rest) {
        sealed.addFirst(rest);
    }

    public boolean isEmpty() {
        return open == null && sealed.isEmpty();
    }

    public void clear() {
        sealed.clear();
        open = null;
    }

    private void seal() {
        BytesWriter full = open;
        if (full != null) {
            open = null;
            // The small remainder after a full piece predicts little about the next one, so the capacity shrinks
            // slowly.
            int wanted = Math.max(nextCapacity / 2, Integer.highestOneBit(full.size()) * 2);
            nextCapacity = Math.max(FIRST_CAPACITY, Math.min(fullBytes, wanted));
            sealed.addLast(full.toBytes());
        }
    }
}
