package io.tidemark.gateway.subject;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Many messages that one thread sends on their way: whoever is to carry them on is woken once for all of them, or whenever
 * there is enough for a while, and not for the first of them alone.
 */
public final class Burst {
    private static final Logger LOG = LoggerFactory.getLogger(Burst.class);
    private static final int ENOUGH_BYTES = 128 << 10;
    /** About a quarter of what clients pull at a time, with small messages. */
    private static final int PART_BYTES = 24 << 10;

    private static final ThreadLocal<Burst> MINE = ThreadLocal.withInitial(Burst::new);

    private final List<Runnable> wakings = new ArrayList<>(4);
    private long bytes;
    private long partBytes;
    private boolean active;

    private Burst() {}

    /** Runs what may send many messages. */
    public static void of(Runnable sending) {
        Burst burst = MINE.get();
        if (burst.active) {
            sending.run();
            return;
        }
        burst.active = true;
        try {
            sending.run();
        } finally {
            burst.active = false;
            burst.wake();
        }
    }

    /**
     * Wakes the carrier of a message: soon, where the thread is in a burst, else now.
     *
     * @param waking the same object for all messages of one carrier
     */
    public static void wake(Runnable waking, int messageBytes) {
        Burst burst = MINE.get();
        if (!burst.active) {
            waking.run();
            return;
        }
        if (!burst.wakings.contains(waking)) {
            burst.wakings.add(waking);
        }
        burst.bytes += messageBytes;
        if (burst.bytes >= ENOUGH_BYTES) {
            burst.wake();
        }
    }

    /**
     * Counts what a consumer has delivered, which leaves in small parts. Its client asks for more only once it has some, so with
     * all in one piece the leader, the link and the client would work in turn, and not side by side.
     */
    static void delivered(int messageBytes) {
        Burst burst = MINE.get();
        burst.partBytes += messageBytes;
        if (burst.partBytes >= PART_BYTES) {
            burst.wake();
        }
    }

    private void wake() {
        bytes = 0;
        partBytes = 0;
        if (wakings.isEmpty()) {
            return;
        }
        List<Runnable> woken = List.copyOf(wakings);
        wakings.clear();
        for (Runnable waking : woken) {
            try {
                waking.run();
            } catch (RuntimeException e) {
                // One carrier that is closed must not keep the others asleep.
                LOG.warn("can't wake a connection to flush its messages", e);
            }
        }
    }
}
