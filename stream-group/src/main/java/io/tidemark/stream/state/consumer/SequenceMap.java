package io.tidemark.stream.state.consumer;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map keyed by stream sequence, optimised for dense, ascending keys: each page of {@link #PAGE} sequences
 * shares one tree entry. Not thread-safe.
 */
public final class SequenceMap<V> {
    static final int PAGE = 128;

    private final TreeMap<Long, Page<V>> pages = new TreeMap<>();
    /** The page that was used last, and its first sequence. */
    private @Nullable Page<V> recent;

    private long recentFirst;
    private int size;
    private Watch watch = (page, isThere) -> {};

    /** Notified when a page is added or removed. */
    private interface Watch {
        void changed(long page, boolean isThere);
    }

    /** Registers this map's current and future pages in {@code holders} under {@code holder}. */
    public <T> void showIn(SequenceHolders<T> holders, T holder) {
        hide();
        watch = (page, isThere) -> {
            if (isThere) {
                holders.hold(page, holder);
            } else {
                holders.release(page, holder);
            }
        };
        pages.keySet().forEach(page -> watch.changed(page, true));
    }

    /** Undoes {@link #showIn}. */
    public void hide() {
        pages.keySet().forEach(page -> watch.changed(page, false));
        watch = (page, isThere) -> {};
    }

    /** The first sequence of the page that contains this sequence. */
    static long firstOf(long sequence) {
        return sequence & -PAGE;
    }

    private static int offsetOf(long sequence) {
        return (int) (sequence & (PAGE - 1));
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public @Nullable V get(long sequence) {
        Page<V> page = page(firstOf(sequence));
        return page == null ? null : page.at(offsetOf(sequence));
    }

    private @Nullable Page<V> page(long first) {
        if (recent == null || recentFirst != first) {
            Page<V> page = pages.get(first);
            if (page == null) {
                return null;
            }
            recent = page;
            recentFirst = first;
        }
        return recent;
    }

    /** Replaces any existing value. */
    public void put(long sequence, V value) {
        long first = firstOf(sequence);
        Page<V> page = page(first);
        if (page == null) {
            page = new Page<>();
            pages.put(first, page);
            watch.changed(first, true);
        }
        size += page.put(offsetOf(sequence), value) ? 1 : 0;
    }

    /** Returns the removed value; null if there was none. */
    public @Nullable V remove(long sequence) {
        long first = firstOf(sequence);
        Page<V> page = page(first);
        V removed = page == null ? null : page.remove(offsetOf(sequence));
        if (page != null && removed != null) {
            size--;
            if (page.size == 0) {
                pages.remove(first);
                watch.changed(first, false);
                recent = null;
            }
        }
        return removed;
    }

    /** The value with the lowest sequence; null if there is none. */
    public @Nullable V first() {
        Map.Entry<Long, Page<V>> page = pages.firstEntry();
        return page == null ? null : page.getValue().first();
    }

    /** The values from {@code first} to {@code last}, ascending. */
    public List<V> between(long first, long last) {
        List<V> found = new ArrayList<>();
        if (first <= last) {
            pages.subMap(firstOf(first), true, last, true)
                    .forEach((start, page) -> page.addTo(found, offset(first - start), offset(last - start)));
        }
        return found;
    }

    /** Removes the values from {@code first} to {@code last}. */
    public void removeBetween(long first, long last) {
        if (first > last) {
            return;
        }
        Iterator<Map.Entry<Long, Page<V>>> each =
                pages.subMap(firstOf(first), true, last, true).entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<Long, Page<V>> entry = each.next();
            Page<V> page = entry.getValue();
            for (int i = offset(first - entry.getKey()); i <= offset(last - entry.getKey()); i++) {
                size -= page.remove(i) == null ? 0 : 1;
            }
            if (page.size == 0) {
                watch.changed(entry.getKey(), false);
                each.remove();
                recent = null;
            }
        }
    }

    private static int offset(long distance) {
        return (int) Math.max(0, Math.min(PAGE - 1, distance));
    }

    /** One page of values. Never empty except just after creation. */
    private static final class Page<V> {
        private final @Nullable Object[] values = new @Nullable Object[PAGE];
        private int size;
        /** A lower bound on the occupied offsets. */
        private int low = PAGE - 1;

        @SuppressWarnings("unchecked")
        @Nullable
        V at(int offset) {
            return (V) values[offset];
        }

        /** Returns true if the offset was empty. */
        boolean put(int offset, V value) {
            boolean isNew = values[offset] == null;
            values[offset] = value;
            size += isNew ? 1 : 0;
            low = Math.min(low, offset);
            return isNew;
        }

        @Nullable
        V remove(int offset) {
            V removed = at(offset);
            values[offset] = null;
            size -= removed == null ? 0 : 1;
            return removed;
        }

        @Nullable
        V first() {
            while (low < PAGE - 1 && values[low] == null) {
                low++;
            }
            return at(low);
        }

        void addTo(List<V> list, int from, int to) {
            for (int i = from; i <= to; i++) {
                V value = at(i);
                if (value != null) {
                    list.add(value);
                }
            }
        }
    }
}
