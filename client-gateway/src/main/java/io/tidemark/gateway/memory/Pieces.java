package io.tidemark.gateway.memory;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Bytes that wait for a connection: small writes are joined into pieces of about one size. Guarded by its owner. */
public final class Pieces {
    private static final int FIRST_CAPACITY = 1024;

    private final int fullBytes;
    private final Deque<Bytes> sealed = new ArrayDeque<>(0);
    private @Nullable BytesWriter open;
    private int nextCapacity = FIRST_CAPACITY;

    public Pieces(int fullBytes) {
        this.fullBytes = fullBytes;
    }

    /** Where the next write goes. */
    public BytesWriter open() {
        BytesWriter present = open;
        if (present == null) {
            present = new BytesWriter(nextCapacity);
            open = present;
        }
        return present;
    }

    /** True where the next write begins a piece. */
    public boolean isBetween() {
        return open == null;
    }

    /** Ends the open piece where another write like the last might not fit: growing would copy it. True where it did. */
    public boolean sealIfFull(int lastWriteBytes) {
        boolean isFull = open != null && open.size() + lastWriteBytes + lastWriteBytes / 2 > fullBytes;
        if (isFull) {
            seal();
        }
        return isFull;
    }

    /** Adds a piece of its own, which isn't copied. */
    public void add(Bytes piece) {
        seal();
        sealed.addLast(piece);
    }

    /** The oldest piece; null where there is none. */
    public @Nullable Bytes take() {
        if (sealed.isEmpty()) {
            seal();
        }
        return sealed.pollFirst();
    }

    /** Puts the rest of what was taken back in front. */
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
            // The rest behind a full piece says little about what comes next, so the capacity falls slowly.
            int wanted = Math.max(nextCapacity / 2, Integer.highestOneBit(full.size()) * 2);
            nextCapacity = Math.max(FIRST_CAPACITY, Math.min(fullBytes, wanted));
            sealed.addLast(full.toBytes());
        }
    }
}
