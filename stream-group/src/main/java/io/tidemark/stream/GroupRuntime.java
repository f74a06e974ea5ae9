package io.tidemark.stream;

import io.tidemark.stream.leader.context.AdvisorySink;
import io.tidemark.stream.port.InactiveConsumers;
import io.tidemark.stream.port.Outbox;
import io.tidemark.stream.port.SourceStreams;
import io.tidemark.stream.port.StreamCommandSender;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * What all hosted groups share.
 *
 * @param pool a few threads for all groups
 * @param timer only wakes the groups up
 * @param nowNanos the monotonic clock
 * @param epochNanos the wall clock
 * @param seeds where leaders' randomness comes from
 * @param origins what mirrors and sources are read from
 * @param post what brings dead letters to other streams
 */
public record GroupRuntime(
        Executor pool,
        ScheduledExecutorService timer,
        LongSupplier nowNanos,
        LongSupplier epochNanos,
        LongSupplier seeds,
        Outbox outbox,
        AdvisorySink advisories,
        InactiveConsumers inactive,
        SourceStreams origins,
        StreamCommandSender post) {
    static final long RESTART_NANOS = 1_000_000_000L;

    long seed() {
        return seeds.getAsLong();
    }

    /** Whoever doesn't need it any more cancels it: a task keeps what it knows until its time. */
    Future<?> later(long delayNanos, Runnable task) {
        try {
            return timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            if (!timer.isShutdown()) {
                throw e;
            }
            return CompletableFuture.completedFuture(null);
        }
    }
}
