package io.tidemark.gateway.subject;

import java.util.ArrayList;
import java.util.List;

/**
 * What should slow a publisher down. Whoever takes its messages notes it on the publisher's thread, which asks when it has
 * delivered what it had read.
 */
public final class Backpressure {
    private static final ThreadLocal<Backpressure> MINE = ThreadLocal.withInitial(Backpressure::new);

    private final List<Room> full = new ArrayList<>(1);
    private boolean isSlow;
    /** Threads that hold no publisher never ask: links that are long gone would stay in their notes. */
    private boolean isAsked;

    private Backpressure() {}

    /** Something on the way of messages that can be full. */
    public interface Room {
        /** Calls {@code resume} once, on any thread, when there is room again or will never be. */
        void whenRoom(Runnable resume);
    }

    /** Notes that the publisher should stop until there is room. */
    public static void full(Room room) {
        Backpressure mine = MINE.get();
        if (mine.isAsked && !mine.full.contains(room)) {
            mine.full.add(room);
        }
    }

    /** Notes that a receiver can hardly keep up: the publisher should pause for a moment. */
    public static void slow() {
        MINE.get().isSlow = true;
    }

    /** What was full since the last call; before the first one, nothing is noted. */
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

    /** True where a receiver was slow since the last call. */
    public static boolean takeSlow() {
        Backpressure mine = MINE.get();
        boolean taken = mine.isSlow;
        mine.isSlow = false;
        return taken;
    }
}
