package io.tidemark.raft.ratis;

import io.tidemark.raft.ratis.replica.RatisCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogWorker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes Ratis divisions without the usual delay of one second. A log's writer thread checks only once per second
 * whether it should stop, and closing the division waits for that thread. This class interrupts the thread as soon as
 * it is idle.
 */
final class DivisionCloser {
    private static final Logger LOG = LoggerFactory.getLogger(DivisionCloser.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<Worker> workers = new ArrayList<>();
    private volatile boolean isOver;

    /** The Ratis call that closes the divisions. */
    interface Action {
        void run() throws IOException;
    }

    /** The writer thread of one log. */
    record Worker(BooleanSupplier isOpen, BooleanSupplier hasNoTasks, Thread thread) {
        /**
         * Interrupting a write would close its file, so the order of the checks matters: no new tasks can arrive, none
         * is left, and the thread is waiting.
         */
        void wakeIfDone() {
            if (!isOpen.getAsBoolean()
                    && hasNoTasks.getAsBoolean()
                    && thread.getState() == Thread.State.TIMED_WAITING) {
                thread.interrupt();
            }
        }
    }

    DivisionCloser(RatisCalls calls, Collection<? extends RatisGroup<?, ?, ?>> groups) {
        for (RatisGroup<?, ?, ?> group : groups) {
            Division division = calls.division(group.id());
            Thread thread = group.machine().logThread();
            // Without a writer thread the log may never have been opened, and getRaftLog() would open it.
            if (division != null && thread != null) {
                try {
                    RaftLog log = division.getRaftLog();
                    workers.add(new Worker(log::isOpened, new LogWorker(log)::hasNoTasks, thread));
                } catch (RuntimeException e) {
                    LOG.warn("closing takes a second longer group={}", group.id(), e);
                }
            }
        }
    }

    /** Runs the action while a task on the executor wakes the logs' writer threads. */
    void run(Executor executor, Action action) throws IOException {
        executor.execute(this::wakeWorkers);
        try {
            action.run();
        } finally {
            isOver = true;
        }
    }

    private void wakeWorkers() {
        while (!isOver) {
            workers.forEach(Worker::wakeIfDone);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
