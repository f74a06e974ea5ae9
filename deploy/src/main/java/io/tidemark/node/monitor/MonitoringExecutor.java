package io.tidemark.node.monitor;

import io.tidemark.storage.runtime.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Builds monitoring responses for HTTP and for the system account. A response may read a lot of data, so few are built
 * at once; requests are rejected when the queue is full.
 */
public final class MonitoringExecutor implements Executor, AutoCloseable {
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 200;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(WAITING_MAX), DaemonThreads.named("pages"));

    /** Throws {@link RejectedExecutionException} if the queue is full. */
    @Override
    public void execute(Runnable page) {
        threads.execute(page);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
