package io.tidemark.raft.ratis;

import io.tidemark.raft.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions, with a deadline. */
final class Await {
    private static final long DEADLINE_SECONDS = 60;

    private Await() {}

    static void until(BooleanSupplier condition, Supplier<?> state) {
        within(Duration.ofSeconds(DEADLINE_SECONDS), condition, state);
    }

    static void within(Duration time, BooleanSupplier condition, Supplier<?> state) {
        long deadline = System.nanoTime() + time.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not within " + time.toSeconds() + " s: " + state.get());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    /** Watches that long. */
    static void never(Duration time, BooleanSupplier condition, Supplier<?> state) {
        long deadline = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < deadline) {
            if (condition.getAsBoolean()) {
                throw new AssertionError("came true: " + state.get());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    /** What it supplies once it does; until then it refuses, as while a leader is elected. */
    static <T> T available(Supplier<T> attempt, Supplier<?> state) {
        List<T> results = new ArrayList<>();
        until(
                () -> {
                    try {
                        return results.add(attempt.get());
                    } catch (UnavailableException e) {
                        return false;
                    }
                },
                state);
        return results.get(0);
    }

    static <T> T result(CompletableFuture<T> future) {
        try {
            return future.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError(e.getCause());
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
