package io.tidemark.gateway.session;

import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.subject.InterestView;
import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.gateway.wire.NatsEncoder;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the account's local subscription interest to the other side of a leaf node connection. Changed subjects are
 * queued and their count is read at send time, so repeated changes coalesce into the latest state. Any thread.
 */
final class LeafInterestSender {
    private static final int AT_ONCE = 1000;
    private static final int BEFORE_A_MESSAGE = 10_000;
    /** Background sending pauses while the connection has more pending output than this. */
    private static final long MAX_PENDING_BYTES = 4 << 20;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How long a former primary keeps the cluster's interest, so that its successor's reaches the hub first. */
    static final Duration PRIMARY_OVERLAP = Duration.ofMillis(250);

    private final InterestView interest;
    private final Predicate<String> isShared;
    private final ProtocolWriter writer;
    private final SessionOutput output;
    private final GatewayLoop loop;
    /** Subjects whose interest has changed, oldest first. */
    private final Set<Kind> changed = Collections.synchronizedSet(new LinkedHashSet<>());

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isStale = new AtomicBoolean();

    /** The number of subjects that are queued or being sent. */
    private final AtomicLong unsent = new AtomicLong();
    /** Guarded by this. */
    private final Map<Kind, Integer> told = new HashMap<>();

    private final Watch watch;
    private volatile boolean isOver;

    private record Kind(String subject, String queue) {}

    /**
     * Starts by sending all existing interest. {@code isShared} is true for subjects that may be propagated to the
     * other side.
     */
    LeafInterestSender(
            InterestView interest,
            Predicate<String> isShared,
            ProtocolWriter writer,
            SessionOutput output,
            GatewayLoop loop) {
        this.interest = interest;
        this.isShared = isShared;
        this.writer = writer;
        this.output = output;
        this.loop = loop;
        watch = interest.watch(this::changed, this::stale);
        interest.refresh();
    }

    /** Any thread. */
    private void stale() {
        if (isStale.compareAndSet(false, true)) {
            loop.execute(() -> loop.schedule(this::refresh, interest.hasLostPrimary() ? PRIMARY_OVERLAP.toNanos() : 0));
        }
    }

    private synchronized void refresh() {
        isStale.set(false);
        if (!isOver) {
            interest.refresh();
            told.keySet().forEach(kind -> changed(kind.subject(), kind.queue()));
        }
    }

    /** Any thread. */
    private void changed(String subject, String queue) {
        if (isShared.test(subject)) {
            synchronized (changed) {
                if (changed.add(new Kind(subject, queue))) {
                    unsent.incrementAndGet();
                }
            }
            if (isScheduled.compareAndSet(false, true)) {
                loop.execute(this::tell);
            }
        }
    }

    private void tell() {
        isScheduled.set(false);
        boolean hasRoom = output.pendingBytes() <= MAX_PENDING_BYTES;
        if (hasRoom) {
            tell(AT_ONCE);
        }
        if (!changed.isEmpty() && !isOver && isScheduled.compareAndSet(false, true)) {
            loop.schedule(this::tell, hasRoom ? 0 : PAUSE_NANOS);
        }
    }

    /**
     * Sends pending interest. Call before sending a message: the publisher may have just subscribed to the reply
     * subject, and the responder's server must know that. Any thread.
     */
    void catchUp() {
        if (unsent.get() > 0) {
            tell(BEFORE_A_MESSAGE);
        }
    }

    private synchronized void tell(int atOnce) {
        for (int i = 0; i < atOnce && !isOver; i++) {
            // Dequeue before reading the count, so that a concurrent change queues the subject again.
            Kind kind = takeChanged();
            if (kind == null) {
                return;
            }
            int count = interest.count(kind.subject(), kind.queue());
            Integer before = count == 0 ? told.remove(kind) : told.put(kind, count);
            if (count != (before == null ? 0 : before)) {
                writer.write(out -> NatsEncoder.interest(out, kind.subject(), kind.queue(), count));
            }
            unsent.decrementAndGet();
        }
    }

    private @Nullable Kind takeChanged() {
        synchronized (changed) {
            Iterator<Kind> oldest = changed.iterator();
            if (!oldest.hasNext()) {
                return null;
            }
            Kind kind = oldest.next();
            oldest.remove();
            return kind;
        }
    }

    /** Stops sending interest. */
    void end() {
        isOver = true;
        watch.close();
    }
}
