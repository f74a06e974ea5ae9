package io.tidemark.gateway.session.loop;

import io.netty.channel.EventLoop;
import io.tidemark.gateway.publish.AppendBatcher;
import io.tidemark.gateway.publish.LoopTasks;
import io.tidemark.gateway.session.loop.SessionOutput.FlushSignal;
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
 * The state that the sessions of one event loop share: route caches, the append batcher, and the outputs to flush. One
 * flush task is scheduled per burst, not per message. Owned by the loop, except for {@link #flushSoon}.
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
    private final SubscriptionCleanup subscriptionCleanup;
    private boolean flushScheduled;
    private boolean serviceOffered;

    public GatewayLoop(int number, EventLoop eventLoop, SubjectRouter router) {
        this.number = number;
        this.eventLoop = eventLoop;
        this.router = router;
        this.relayed = new RelayedPublishes(this, router);
        this.subscriptionCleanup = new SubscriptionCleanup(this, router);
    }

    public int number() {
        return number;
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    public SubscriptionCleanup subscriptionCleanup() {
        return subscriptionCleanup;
    }

    public RouteCache cacheFor(String account) {
        return caches.computeIfAbsent(account, router::cacheFor);
    }

    /** Enables publishing to streams. */
    public void batcher(AppendBatcher appends) {
        batcher = appends;
    }

    /** Sends an operation to a stream, after the messages that this loop's clients have published to it. */
    public CompletableFuture<FrameOutcome> submit(int stream, FrameOperation operation) {
        AppendBatcher appends = batcher;
        if (appends == null) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    UnavailableException.Reason.UNREACHABLE, "the gateway isn't connected to streams yet"));
        }
        scheduleFlush();
        return appends.submit(stream, operation);
    }

    /** Completes, on this loop, once the stream has answered the messages that were appended so far. */
    CompletableFuture<?> answered(int stream) {
        return batcher == null ? CompletableFuture.completedFuture(null) : batcher.answered(stream);
    }

    /**
     * Appends the message to each of the streams. If one is full, {@code resume} is called when it has room again.
     *
     * @return false if the publisher should pause until then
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
     * Schedules a flush of the output for the end of the current burst of reads. Any thread.
     *
     * @param flushSignal the result of the output's {@code news()}
     */
    public void flushSoon(SessionOutput output, FlushSignal flushSignal) {
        if (flushSignal == FlushSignal.NONE) {
            return;
        }
        if (!eventLoop.inEventLoop()) {
            if (flushSignal == FlushSignal.FIRST) {
                fromOutside.add(output);
            }
            Burst.wake(wakeUp, flushSignal == FlushSignal.FIRST ? 0 : SessionOutput.MAX_CAPACITY);
        } else if (flushSignal == FlushSignal.FIRST) {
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

    /** Records that a request was offered to a service, so that the services are notified at the end of the burst. */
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
