package io.tidemark.raft.ratis.transport;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time, in order. All tasks are submitted from one event loop and normally run there immediately. A
 * task that may block runs on another executor, together with the tasks queued after it.
 */
final class OrderedExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(OrderedExecutor.class);

    private final Executor blockingExecutor;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** The number of queued tasks, including the running one. */
    private final AtomicInteger count = new AtomicInteger();

    OrderedExecutor(Executor blockingExecutor) {
        this.blockingExecutor = blockingExecutor;
    }

    /** On the event loop. */
    void run(Runnable task, boolean mayBlock) {
        waiting.add(task);
        if (count.getAndIncrement() > 0) {
            return;
        }
        if (mayBlock) {
            try {
                blockingExecutor.execute(this::drain);
                return;
            } catch (RejectedExecutionException e) {
                LOG.debug("closing, a blocking task is dropped");
            }
        }
        drain();
    }

    private void drain() {
        do {
            Runnable task = waiting.remove();
            try {
                task.run();
            } catch (Throwable e) { // Otherwise the tasks queued after this one would wait forever.
                LOG.error("a task failed; later tasks still run", e);
            }
        } while (count.decrementAndGet() > 0);
    }
}
