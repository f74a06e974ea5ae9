package io.tidemark.gateway.access;

import io.tidemark.storage.runtime.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Threads for what keeps a processor busy while a client comes in: event loops have others to serve. */
public final class AuthExecutor {
    private static final long IDLE_SECONDS = 10;

    /** For what clients sign. */
    public static final Executor SIGNATURES = threads("signatures");

    private AuthExecutor() {}

    /** As many as there are processors; they end when there is nothing to do, and nobody has to close them. */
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

    /** The answer that the work will give. It isn't begun where nobody waits for that any more. */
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

    /** What {@code next} makes of the answer. Who cancels it cancels the first one, too. */
    public static <T> CompletableFuture<T> then(CompletableFuture<T> first, Function<T, CompletableFuture<T>> next) {
        CompletableFuture<T> second = first.thenCompose(next);
        second.whenComplete((answer, failure) -> first.cancel(false));
        return second;
    }
}
