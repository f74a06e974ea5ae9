package io.tidemark.gateway.access;

import io.tidemark.storage.runtime.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Thread pools for CPU-heavy authentication work, which must not block the event loops. */
public final class AuthExecutor {
    private static final long IDLE_SECONDS = 10;

    /** Runs signature checks. */
    public static final Executor SIGNATURES = threads("signatures");

    private AuthExecutor() {}

    /** Creates a pool with one thread per processor. Idle threads exit, so the pool needs no shutdown. */
    public static ThreadPoolExecutor threads(String name) {
        int processors = Runtime.getRuntime().availableProcessors();
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                processors,
                processors,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.numbered(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Runs the work on the pool and returns its result. The work is skipped if the returned future has already been
     * cancelled or completed.
     */
    public static <T> CompletableFuture<T> ask(Executor threads, Supplier<CompletableFuture<T>> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        threads.execute(() -> {
            if (answer.isDone()) {
                return;
            }
            try {
                work.get().whenComplete((result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
            } catch (RuntimeException failed) {
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    /** Like {@code thenCompose}, but cancelling the returned future also cancels {@code first}. */
    public static <T> CompletableFuture<T> then(CompletableFuture<T> first, Function<T, CompletableFuture<T>> next) {
        CompletableFuture<T> second = first.thenCompose(next);
        second.whenComplete((answer, failure) -> first.cancel(false));
        return second;
    }
}
