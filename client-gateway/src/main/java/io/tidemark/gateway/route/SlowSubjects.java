package io.tidemark.gateway.route;

import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Subjects with a subscriber on another node that can hardly keep up: publishers slow down for it. Any thread. */
final class SlowSubjects {
    /** How long publishers slow down after another node said so. */
    private static final long SLOW_NANOS = Duration.ofMillis(10).toNanos();

    private static final int MAX_SUBJECTS = 1024;

    private final Map<Key, Long> untilNanos = new ConcurrentHashMap<>();

    private record Key(String account, String subject) {}

    void add(String account, String subject) {
        if (untilNanos.size() >= MAX_SUBJECTS) {
            untilNanos.clear();
        }
        untilNanos.put(new Key(account, subject), System.nanoTime() + SLOW_NANOS);
    }

    /** Slows the calling publisher down where that is due for what it sends. */
    void heed(Delivery delivery) {
        if (untilNanos.isEmpty()) {
            return;
        }
        Key subject = new Key(delivery.account(), delivery.to());
        Long until = untilNanos.get(subject);
        if (until == null) {
            return;
        }
        if (until - System.nanoTime() > 0) {
            Backpressure.slow();
        } else {
            untilNanos.remove(subject, until);
        }
    }
}
