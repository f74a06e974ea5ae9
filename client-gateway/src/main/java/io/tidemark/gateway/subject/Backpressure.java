package io.tidemark.gateway.subject;

import java.util.ArrayList;
import java.util.List;

/**
 * Thread-local backpressure signals. Receivers and links record them on the publisher's thread, which collects them
 * after delivering the messages from one read.
 */
public final class Backpressure {
    private static final ThreadLocal<Backpressure> MINE = ThreadLocal.withInitial(Backpressure::new);

    private final List<Room> full = new ArrayList<>(1);
    private boolean isSlow;
    /**
     * True once this thread has collected signals. Threads without a publisher never do, and would keep references to
     * closed links forever.
     */
    private boolean isAsked;

    private Backpressure() {}

    /** A buffer on the message path that can fill up. */
    public interface Room {
        /** Calls {@code resume} once, on any thread, when there is room again or will never be. */
        void whenRoom(Runnable resume);
    }

    /** Signals that the publisher should pause until there is room. */
    public static void full(Room room) {
        Backpressure mine = MINE.get();
        if (mine.isAsked && !mine.full.contains(room)) {
            mine.full.add(room);
        }
    }

    /** Signals that a receiver is falling behind, so the publisher should pause briefly. */
    public static void slow() {
        MINE.get().isSlow = true;
    }

    /** Returns and clears the buffers reported full since the last call. Nothing is recorded before the first call. */
    public static List<Room> takeFull() {
        Backpressure mine = MINE.get();
        mine.isAsked = true;
        List<Room> noted = mine.full;
        if (noted.isEmpty()) {
            return List.of();
        }
        List<Room> taken = List.copyOf(noted);
        noted.clear();
        return taken;
    }

    /** True if a receiver was reported slow since the last call. */
    public static boolean takeSlow() {
        Backpressure mine = MINE.get();
        boolean taken = mine.isSlow;
        mine.isSlow = false;
        return taken;
    }
}
