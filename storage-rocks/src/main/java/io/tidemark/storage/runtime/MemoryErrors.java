package io.tidemark.storage.runtime;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reports exhaustion of memory or threads to the process when the error would otherwise be swallowed by a future or
 * turned into a rejection. Such an error can occur at any point, so no module can tell which operations it left
 * incomplete.
 */
public final class MemoryErrors {
    /** Bounds the search, because a cause chain may be cyclic. */
    private static final int CAUSES_MAX = 16;

    private MemoryErrors() {}

    /**
     * If the cause chain contains an {@link OutOfMemoryError}, passes that error to the uncaught exception handler.
     * Ignores all other failures.
     */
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

    /**
     * A single-threaded scheduler that passes its tasks' failures to {@link #report}. An ordinary scheduler swallows
     * them.
     */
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
