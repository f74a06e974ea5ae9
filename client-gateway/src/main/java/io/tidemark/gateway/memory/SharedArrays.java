package io.tidemark.gateway.memory;

import java.util.IdentityHashMap;

/** Charges each payload array to the budget once, however many outputs refer to it. Any thread. */
public final class SharedArrays {
    private final HeapBudget.Share share;
    private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();

    SharedArrays(HeapBudget.Share share) {
        this.share = share;
    }

    /** Adds a reference. The array is charged until every reference is dropped with {@link #release}. */
    public void hold(byte[] array) {
        if (count(array, 1) == 1) {
            share.add(array.length);
        }
    }

    public void release(byte[] array) {
        if (count(array, -1) == 0) {
            share.add(-array.length);
        }
    }

    private synchronized int count(byte[] array, int more) {
        int now = holders.getOrDefault(array, 0) + more;
        if (now == 0) {
            holders.remove(array);
        } else {
            holders.put(array, now);
        }
        return now;
    }
}
