package io.tidemark.gateway.subject;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts messages that had known subscribers but weren't delivered, and logs at most once a second. Any thread. */
final class DroppedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedMessages.class);
    private static final long LOG_EVERY_NANOS = 1_000_000_000L;

    private final AtomicLong total = new AtomicLong();
    private final AtomicLong logAtNanos = new AtomicLong(System.nanoTime());

    void add(String account, String subject, String cause) {
        long count = total.incrementAndGet();
        long now = System.nanoTime();
        long due = logAtNanos.get();
        if (now - due >= 0 && logAtNanos.compareAndSet(due, now + LOG_EVERY_NANOS)) {
            LOG.warn("Message is undelivered account={} subject={} total={}: {}", account, subject, count, cause);
        }
    }

    long total() {
        return total.get();
    }
}
