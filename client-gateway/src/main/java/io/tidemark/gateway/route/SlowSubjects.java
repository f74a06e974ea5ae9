package io.tidemark.gateway.route;

import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Subjects with a slow subscriber on another node. Their publishers are slowed down. Any thread. */
final class SlowSubjects {
    /** How long publishers are slowed down after another node's report. */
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

    /** Applies backpressure to the calling publisher if the delivery's subject is marked slow. */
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
