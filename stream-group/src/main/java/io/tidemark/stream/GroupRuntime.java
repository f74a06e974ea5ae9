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
 * The threads, clocks and services that all stream groups on this node share.
 *
 * @param pool a few threads for all groups
 * @param timer only wakes the groups up
 * @param nowNanos the monotonic clock
 * @param epochNanos the wall clock
 * @param seeds supplies the leaders' random seeds
 * @param origins reads the origin streams of mirrors and sources
 * @param post sends dead letters to other streams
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

    /** Cancel a task that is no longer needed: a scheduled task keeps its references alive until it is due. */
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
