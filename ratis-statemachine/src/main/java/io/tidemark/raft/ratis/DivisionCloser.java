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
 * Closes divisions without the second that Ratis takes for it: the thread that writes a log looks only so often whether it
 * should end, and who closes the division waits for it. So it is woken up, once it has nothing to do any more.
 */
final class DivisionCloser {
    private static final Logger LOG = LoggerFactory.getLogger(DivisionCloser.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<Worker> workers = new ArrayList<>();
    private volatile boolean isOver;

    /** Ratis' own way to close. */
    interface Action {
        void run() throws IOException;
    }

    /** What writes a log. */
    record Worker(BooleanSupplier isOpen, BooleanSupplier hasNoTasks, Thread thread) {
        /** An interrupted write would close its file, so the order matters: no more tasks come, none is left, it waits. */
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
            // Without one the log may never have been opened, and asking for it would do that.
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

    /** Runs the action, and wakes up the logs' threads on another one. */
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
