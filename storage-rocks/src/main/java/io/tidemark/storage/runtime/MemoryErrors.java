package io.tidemark.storage.runtime;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Tells the process that memory or threads have run out, where the error would otherwise end in a future or a refusal. It
 * strikes in the middle of anything, so no module can say what it has left half done.
 */
public final class MemoryErrors {
    /** Causes may form a circle. */
    private static final int CAUSES_MAX = 16;

    private MemoryErrors() {}

    /** Gives an {@link OutOfMemoryError} among the causes to the handler of uncaught errors, and does nothing for others. */
    public static void report(@Nullable Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
                return;
            }
        }
    }

    /** Of one thread. A scheduler keeps what its tasks throw to itself: this one {@link #report}s it. */
    public static ScheduledExecutorService reportingScheduler(ThreadFactory thread) {
        return new ScheduledThreadPoolExecutor(1, thread) {
            @Override
            protected void afterExecute(Runnable task, Throwable never) {
                if (task instanceof Future<?> future && future.isDone() && !future.isCancelled()) {
                    try {
                        future.get();
                    } catch (ExecutionException failed) {
                        report(failed);
                    } catch (InterruptedException ending) {
                        Thread.currentThread().interrupt();
                    }
                }
            }
        };
    }
}
