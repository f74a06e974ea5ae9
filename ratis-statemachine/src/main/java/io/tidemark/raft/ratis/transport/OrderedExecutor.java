package io.tidemark.raft.ratis.transport;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in their order: at once on the event loop that all of them come from, or, where one may block,
 * that one and those behind it aside.
 */
final class OrderedExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(OrderedExecutor.class);

    private final Executor aside;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** Waiting tasks and the running one. */
    private final AtomicInteger count = new AtomicInteger();

    OrderedExecutor(Executor aside) {
        this.aside = aside;
    }

    /** On the event loop. */
    void run(Runnable task, boolean mayBlock) {
        waiting.add(task);
        if (count.getAndIncrement() > 0) {
            return;
        }
        if (mayBlock) {
            try {
                aside.execute(this::drain);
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
            } catch (Throwable e) { // Those behind it would wait for ever.
                LOG.error("a task failed; later tasks still run", e);
            }
        } while (count.decrementAndGet() > 0);
    }
}
