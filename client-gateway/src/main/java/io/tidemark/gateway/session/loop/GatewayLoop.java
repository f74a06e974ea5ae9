package io.tidemark.gateway.session.loop;

import io.netty.channel.EventLoop;
import io.tidemark.gateway.publish.AppendBatcher;
import io.tidemark.gateway.publish.LoopTasks;
import io.tidemark.gateway.session.loop.SessionOutput.News;
import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * What the sessions of one event loop share: their caches, and the list of those that have something to flush. One task is
 * scheduled per burst, not per message. Owned by the loop but for {@link #flushSoon}.
 */
public final class GatewayLoop implements LoopTasks {
    private final int number;
    private final EventLoop eventLoop;
    private final SubjectRouter router;
    private final Map<String, RouteCache> caches = new HashMap<>();
    /** Outputs that other threads have written to. */
    private final Queue<SessionOutput> fromOutside = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean woken = new AtomicBoolean();
    private final Runnable wakeUp = this::wakeUp;
    private List<SessionOutput> toFlush = new ArrayList<>();
    private List<SessionOutput> flushing = new ArrayList<>();
    private @Nullable AppendBatcher batcher;
    private final RelayedPublishes relayed;
    private final SubscriptionCleanup departures;
    private boolean flushScheduled;
    private boolean serviceOffered;

    public GatewayLoop(int number, EventLoop eventLoop, SubjectRouter router) {
        this.number = number;
        this.eventLoop = eventLoop;
        this.router = router;
        this.relayed = new RelayedPublishes(this, router);
        this.departures = new SubscriptionCleanup(this, router);
    }

    public int number() {
        return number;
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    public SubscriptionCleanup departures() {
        return departures;
    }

    public RouteCache cacheFor(String account) {
        return caches.computeIfAbsent(account, router::cacheFor);
    }

    /** From here on messages can go into streams. */
    public void batcher(AppendBatcher appends) {
        batcher = appends;
    }

    /** Sends an operation to a stream, behind what this loop's clients published to it. */
    public CompletableFuture<FrameOutcome> submit(int stream, FrameOperation operation) {
        AppendBatcher appends = batcher;
        if (appends == null) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    UnavailableException.Reason.UNREACHABLE, "the gateway isn't connected to streams yet"));
        }
        scheduleFlush();
        return appends.submit(stream, operation);
    }

    /**
     * Adds the message to each of the streams. {@code resume} is called when they have room again.
     *
     * @return false where the publisher should stop until then
     */
    public boolean append(List<StreamTarget> streams, RouteCache account, Message message, Runnable resume) {
        AppendBatcher appends = batcher;
        if (appends == null) {
            return true;
        }
        boolean room = true;
        for (StreamTarget stream : streams) {
            if (!appends.append(stream, account, message) && room) {
                room = false;
                appends.whenRoom(stream, resume);
            }
        }
        scheduleFlush();
        return room;
    }

    /**
     * Flushes the output when what is being read now has been handled. Any thread.
     *
     * @param news what the output says of itself
     */
    public void flushSoon(SessionOutput output, News news) {
        if (news == News.NONE) {
            return;
        }
        if (!eventLoop.inEventLoop()) {
            if (news == News.FIRST) {
                fromOutside.add(output);
            }
            Burst.wake(wakeUp, news == News.FIRST ? 0 : SessionOutput.MAX_CAPACITY);
        } else if (news == News.FIRST) {
            toFlush.add(output);
            scheduleFlush();
        }
    }

    private void wakeUp() {
        if (!fromOutside.isEmpty() && woken.compareAndSet(false, true)) {
            eventLoop.execute(this::flushFromOutside);
        }
    }

    private void flushFromOutside() {
        woken.set(false);
        for (SessionOutput output = fromOutside.poll(); output != null; output = fromOutside.poll()) {
            toFlush.add(output);
        }
        flush();
    }

    /** See {@code ConnectionAcceptor#relayed}. Any thread. */
    public boolean relayed(Delivery delivery) {
        return relayed.add(delivery);
    }

    /** A service was offered something: it hears when the burst has ended. */
    public void serviceOffered() {
        serviceOffered = true;
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            eventLoop.execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        if (batcher != null) {
            batcher.flush();
        }
        if (serviceOffered) {
            serviceOffered = false;
            router.burstEnded(number);
        }
        List<SessionOutput> now = toFlush;
        toFlush = flushing;
        flushing = now;
        now.forEach(SessionOutput::flush);
        now.clear();
    }

    @Override
    public void execute(Runnable task) {
        eventLoop.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        eventLoop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }
}
