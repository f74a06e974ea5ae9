package io.tidemark.gateway.subject;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches wake-ups while one thread sends many messages. The connections and links that carry the messages are woken
 * once at the end, or whenever enough bytes have accumulated, instead of at the first message.
 */
public final class Burst {
    private static final Logger LOG = LoggerFactory.getLogger(Burst.class);
    private static final int ENOUGH_BYTES = 128 << 10;
    /** About a quarter of a typical pull batch of small messages. */
    private static final int PART_BYTES = 24 << 10;

    private static final ThreadLocal<Burst> MINE = ThreadLocal.withInitial(Burst::new);

    private final List<Runnable> wakings = new ArrayList<>(4);
    private long bytes;
    private long partBytes;
    private boolean active;

    private Burst() {}

    /** Runs a task that may send many messages as one burst. */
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
     * Wakes the connection or link that carries a message: deferred if the thread is in a burst, otherwise at once.
     *
     * @param waking must be the same object for all messages of one connection or link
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
     * Counts consumer deliveries, which are flushed in small parts. A client pulls again only after it has received
     * some messages, so one large flush would make the leader, the link and the client work in turn instead of in
     * parallel.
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
                // One closed connection must not prevent the others from being woken.
                LOG.warn("can't wake a connection to flush its messages", e);
            }
        }
    }
}
