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

/** Dials who should be linked and isn't; pings who is; gives up who is silent. On a thread of its own. */
final class LinkMaintainer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final long PING_AFTER_NANOS = Duration.ofMillis(750).toNanos();
    private static final long DEAD_AFTER_NANOS = Duration.ofSeconds(4).toNanos();

    /** A tick that comes so late says that this node has too little processor time: silence proves nothing then. */
    private static final long LATE_NANOS = Duration.ofMillis(1250).toNanos();

    /** After this much silence no answer is expected on a link, and no call is sent over it. */
    private static final long SUSPECT_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

    /** Busy links are pinged, too: monitoring shows their round trip. */
    private static final int TICKS_PER_ROUND_TRIP = 8;

    private final LinkTable links;
    private final Function<String, OutboundLink> dialling;
    private final ScheduledExecutorService ticker =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("route"), new ThreadPoolExecutor.DiscardPolicy());
    private long ticks;
    private long tickedAtNanos = System.nanoTime();
    private long patientUntilNanos = tickedAtNanos;

    /** {@code dialling} makes a link to an address, which isn't open yet. */
    LinkMaintainer(LinkTable links, Function<String, OutboundLink> dialling) {
        this.links = links;
        this.dialling = dialling;
    }

    void start() {
        ticker.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Without waiting for the next turn: somebody is there. */
    void dialSoon() {
        ticker.execute(this::tick);
    }

    /** Whether the node at the other end was heard of within the last seconds. */
    static boolean isAlive(OutboundLink link) {
        return link.silentNanos(System.nanoTime()) <= SUSPECT_AFTER_NANOS;
    }

    /** Never throws: a timer whose task fails once is silent for ever, and no link would be dialled again. */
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
            long silence = link.silentNanos(now);
            if (silence > DEAD_AFTER_NANOS && !isPatient) {
                silent.add(link);
            } else if (silence > PING_AFTER_NANOS || measures && link.theirs() != null) {
                link.ping();
            }
            reportDropped(link);
        }
        silent.forEach(this::giveUp);
        links.dial(now, dialling);
    }

    /** What a node sent before it was cut off doesn't arrive when it is back: others have delivered it since. */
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
