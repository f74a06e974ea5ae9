package io.tidemark.gateway.route;

import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.storage.runtime.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dials missing links, pings existing ones, and closes those that time out. Runs on a dedicated thread. */
final class LinkMaintainer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final long PING_AFTER_NANOS = Duration.ofMillis(750).toNanos();
    private static final long DEAD_AFTER_NANOS = Duration.ofSeconds(4).toNanos();

    /**
     * A tick this late means that this node is short of CPU time, so an idle link doesn't prove that the peer is down.
     */
    private static final long LATE_NANOS = Duration.ofMillis(1250).toNanos();

    /** A link that has been idle this long is suspect: no response is expected, and no calls are sent over it. */
    private static final long SUSPECT_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

    /** Busy links are also pinged, because monitoring shows their round-trip time. */
    private static final int TICKS_PER_ROUND_TRIP = 8;

    private final LinkTable links;
    private final Function<String, OutboundLink> dialling;
    private final ScheduledExecutorService ticker =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("route"), new ThreadPoolExecutor.DiscardPolicy());
    private long ticks;
    private long tickedAtNanos = System.nanoTime();
    private long patientUntilNanos = tickedAtNanos;

    /** {@code dialling} creates an unopened link to an address. */
    LinkMaintainer(LinkTable links, Function<String, OutboundLink> dialling) {
        this.links = links;
        this.dialling = dialling;
    }

    void start() {
        ticker.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Dials without waiting for the next tick, because a node has just been discovered. */
    void dialSoon() {
        ticker.execute(this::tick);
    }

    /** Whether the link has received data recently enough not to be suspect. */
    static boolean isAlive(OutboundLink link) {
        return link.silentNanos(System.nanoTime()) <= SUSPECT_AFTER_NANOS;
    }

    /** Never throws: one failure would cancel the periodic task, and no link would be dialled again. */
    private void tick() {
        try {
            look();
        } catch (RuntimeException e) {
            LOG.error("route maintenance failed", e);
        }
    }

    private void look() {
        long now = System.nanoTime();
        if (now - tickedAtNanos > LATE_NANOS) {
            patientUntilNanos = now + DEAD_AFTER_NANOS;
        }
        tickedAtNanos = now;
        boolean isPatient = patientUntilNanos - now > 0;
        boolean measures = ++ticks % TICKS_PER_ROUND_TRIP == 0;
        List<OutboundLink> silent = new ArrayList<>();
        for (OutboundLink link : links.dialled()) {
            long idleTimer = link.silentNanos(now);
            if (idleTimer > DEAD_AFTER_NANOS && !isPatient) {
                silent.add(link);
            } else if (idleTimer > PING_AFTER_NANOS || measures && link.theirs() != null) {
                link.ping();
            }
            reportDropped(link);
        }
        silent.forEach(this::giveUp);
        links.dial(now, dialling);
    }

    /**
     * Closes the links in both directions. Messages that the node sent before it was cut off must not arrive when it
     * returns, because other nodes have delivered them since.
     */
    private void giveUp(OutboundLink link) {
        String cause = "silent for " + DEAD_AFTER_NANOS / 1_000_000 + " ms";
        Announcement theirs = link.theirs();
        List<InboundLink> orphaned = theirs == null ? List.of() : links.linksFrom(theirs);
        link.close(cause);
        orphaned.forEach(InboundLink::close);
    }

    private void reportDropped(OutboundLink link) {
        long count = link.takeDropped();
        if (count > 0) {
            LOG.warn("Route is too slow address={} dropped_messages={}", link.address(), count);
        }
    }

    @Override
    public void close() {
        ticker.shutdownNow();
    }
}
