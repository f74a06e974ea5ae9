package io.tidemark.node.monitor;

import io.tidemark.storage.runtime.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Builds monitoring pages, over HTTP and for the system account. A page may read much, so that few are built at once; what
 * doesn't fit into the queue is refused.
 */
public final class MonitoringExecutor implements Executor, AutoCloseable {
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 200;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(WAITING_MAX), DaemonThreads.named("pages"));

    /** Throws {@link RejectedExecutionException} where too many are waiting. */
    @Override
    public void execute(Runnable page) {
        threads.execute(page);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
