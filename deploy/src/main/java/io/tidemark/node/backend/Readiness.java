package io.tidemark.node.backend;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a starting node's door shut until what clients ask has its right answer: they take "stream not found" and "no
 * responders" for final. Patience has bounds, because plain messages need neither a store nor other nodes.
 */
public final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private volatile boolean cancelled;

    /**
     * Waits until nothing is missing, or as long as nothing gets on.
     *
     * @param missing what is missing now, in words that change where something gets on; empty where nothing is
     * @param timeout how long the same words are waited for; then they are logged
     */
    public void await(Supplier<String> missing, Duration timeout) {
        String last = "";
        long sinceNanos = System.nanoTime();
        for (String now = missing.get(); !now.isEmpty() && !cancelled; now = missing.get()) {
            if (!now.equals(last)) {
                last = now;
                sinceNanos = System.nanoTime();
            } else if (System.nanoTime() - sinceNanos > timeout.toNanos()) {
                LOG.warn("Clients are let in, though this node still waits for {}", now);
                return;
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
    }

    /** Ends all waiting: the node is to end. Any thread. */
    public void cancel() {
        cancelled = true;
    }

    public boolean isCancelled() {
        return cancelled;
    }
}
