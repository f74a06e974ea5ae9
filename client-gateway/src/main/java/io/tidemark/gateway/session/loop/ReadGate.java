package io.tidemark.gateway.session.loop;

import io.netty.channel.Channel;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.subject.Backpressure;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a connection from being read while its credentials are judged, while a stream or a link has no room for what it
 * publishes, and for a moment where a receiver can hardly keep up. Owned by its event loop.
 */
public final class ReadGate {
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    private final Channel channel;
    private final GatewayLoop loop;
    private final SessionStats stats;
    private final Runnable open = this::open;
    private int holds;
    private boolean stalled;

    public ReadGate(Channel channel, GatewayLoop loop, SessionStats stats) {
        this.channel = channel;
        this.loop = loop;
        this.stats = stats;
    }

    /** Nothing is read until {@link #open} was called as often. */
    public void hold() {
        holds++;
        channel.config().setAutoRead(false);
    }

    public void open() {
        holds--;
        if (holds == 0) {
            channel.config().setAutoRead(true);
        }
    }

    /** Calls {@link #open}. */
    public Runnable opening() {
        return open;
    }

    /** Heeds what stood in the way of the messages that this thread has just sent. */
    public void heedBackpressure() {
        if (Backpressure.takeSlow() && !stalled && channel.isOpen()) {
            stalled = true;
            stats.stalls++;
            hold();
            loop.schedule(this::endStall, STALL_NANOS);
        }
        for (Backpressure.Room full : Backpressure.takeFull()) {
            hold();
            full.whenRoom(() -> loop.execute(open));
        }
    }

    private void endStall() {
        stalled = false;
        open();
    }
}
