package io.tidemark.stream;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time, in order, on the threads of a shared pool, and calls a hook after each batch of tasks. Any
 * thread may add tasks.
 */
final class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);
    private static final int MAX_PER_RUN = 1024;

    private final Executor pool;
    private final Runnable afterRun;
    private final Consumer<Runnable> frame;
    /** Guards {@code tasks} and {@code isScheduled}. */
    private final Object lock = new Object();

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean isScheduled;

    /** @param frame wraps each task and the {@code afterRun} hook; must run its argument immediately */
    SerialExecutor(Executor pool, Runnable afterRun, Consumer<Runnable> frame) {
        this.pool = pool;
        this.afterRun = afterRun;
        this.frame = frame;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (lock) {
            tasks.addLast(task);
            if (isScheduled) {
                return;
            }
            isScheduled = true;
        }
        pool.execute(this::run);
    }

    /** Schedules a run for the deferred tasks. */
    void wake() {
        synchronized (lock) {
            if (isScheduled || tasks.isEmpty()) {
                return;
            }
            isScheduled = true;
        }
        pool.execute(this::run);
    }

    /**
     * Adds a task without scheduling a run. The task waits until another one is submitted or a run in progress reaches
     * it.
     */
    void defer(Runnable task) {
        synchronized (lock) {
            tasks.addLast(task);
        }
    }

    private void run() {
        for (int i = 0; i < MAX_PER_RUN; i++) {
            Runnable task;
            synchronized (lock) {
                task = tasks.pollFirst();
            }
            if (task == null) {
                break;
            }
            guard(task);
        }
        guard(afterRun);
        synchronized (lock) {
            if (tasks.isEmpty()) {
                isScheduled = false;
                return;
            }
        }
        try {
            pool.execute(this::run);
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is closing: a leader's last tasks aren't run");
        }
    }

    private void guard(Runnable task) {
        try {
            frame.accept(task);
        } catch (RuntimeException | Error e) {
            LOG.error("a leader's task failed", e);
        }
    }
}
