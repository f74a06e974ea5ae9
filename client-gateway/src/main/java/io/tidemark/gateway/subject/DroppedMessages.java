package io.tidemark.gateway.subject;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts messages that had known subscribers but weren't delivered, and logs at a limited rate. Any thread. */
public final class DroppedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedMessages.class);
    private final long logEveryNanos;

    private final AtomicLong total = new AtomicLong();
    private final AtomicLong logAtNanos = new AtomicLong(System.nanoTime());

    public DroppedMessages(Duration logEvery) {
        logEveryNanos = logEvery.toNanos();
    }

    public void add(String account, String subject, String cause) {
        long count = total.incrementAndGet();
        long now = System.nanoTime();
        long due = logAtNanos.get();
        if (now - due >= 0 && logAtNanos.compareAndSet(due, now + logEveryNanos)) {
            LOG.warn("Message is undelivered account={} subject={} total={}: {}", account, subject, count, cause);
        }
    }

    public long total() {
        return total.get();
    }
}
