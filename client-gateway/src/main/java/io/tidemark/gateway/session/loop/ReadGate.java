package io.tidemark.gateway.session.loop;

import io.netty.channel.Channel;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.subject.Backpressure;
import java.util.concurrent.TimeUnit;

/**
 * Pauses reading from a connection: during authentication, while a stream or a link has no room for its messages, and
 * briefly when a receiver is falling behind. Owned by the connection's event loop.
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

    /** Pauses reading until every call is matched by a call of {@link #open}. */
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

    boolean isOpen() {
        return holds == 0;
    }

    /** A reusable task that calls {@link #open}. */
    public Runnable opening() {
        return open;
    }

    /** Pauses reading if the messages that this thread has just sent met backpressure. */
    public void applyBackpressure() {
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
