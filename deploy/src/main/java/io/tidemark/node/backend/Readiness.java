package io.tidemark.node.backend;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a starting node from accepting clients until it can answer them correctly, because clients treat "stream not
 * found" and "no responders" as final. The wait has a timeout, because core NATS messaging needs neither the store nor
 * other nodes.
 */
public final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private volatile boolean cancelled;

    /**
     * Waits until nothing is missing, or until there has been no progress for {@code timeout}.
     *
     * @param missing describes what is still missing, in a text that changes with any progress; empty if nothing is
     * @param timeout how long the text may stay the same; after that it is logged and the wait is over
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

    /** Cancels all waiting because the node is shutting down. Any thread. */
    public void cancel() {
        cancelled = true;
    }

    public boolean isCancelled() {
        return cancelled;
    }
}
