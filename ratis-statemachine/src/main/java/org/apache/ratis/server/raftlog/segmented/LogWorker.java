package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.lang.reflect.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.DataBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A read-only view of the worker that writes a log to its files. */
public final class LogWorker {
    private static final Field WORKER = field(SegmentedRaftLog.class, "fileLogWorker");
    private static final Field QUEUE = field(SegmentedRaftLogWorker.class, "queue");
    private static final Field FILE = field(SegmentedRaftLogWorker.class, "out");

    private final Object worker;

    public LogWorker(RaftLog log) {
        worker = value(WORKER, log);
    }

    /** Whether the worker's task queue is empty. */
    public boolean hasNoTasks() {
        return ((DataBlockingQueue<?>) value(QUEUE, worker)).isEmpty();
    }

    /**
     * The open segment's output stream, a new object for each segment; null between segments. Only for the log's writer
     * thread.
     */
    public @Nullable Object file() {
        return value(FILE, worker);
    }
}
