package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.lang.reflect.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.DataBlockingQueue;
import org.jspecify.annotations.Nullable;

/** What writes a log to its files, which Ratis (3.3.0) shows to nobody. Throws where another version is built otherwise. */
public final class LogWorker {
    private static final Field WORKER = field(SegmentedRaftLog.class, "fileLogWorker");
    private static final Field QUEUE = field(SegmentedRaftLogWorker.class, "queue");
    private static final Field FILE = field(SegmentedRaftLogWorker.class, "out");

    final SegmentedRaftLogWorker ratis;

    public LogWorker(RaftLog log) {
        ratis = (SegmentedRaftLogWorker) value(WORKER, log);
    }

    /** Whether its thread has taken all tasks. */
    public boolean hasNoTasks() {
        return tasks().isEmpty();
    }

    @SuppressWarnings("unchecked") // As it is declared there.
    DataBlockingQueue<SegmentedRaftLog.Task> tasks() {
        return (DataBlockingQueue<SegmentedRaftLog.Task>) value(QUEUE, ratis);
    }

    /** The segment that is being written, another object for each; null between two. For the log's own thread. */
    public @Nullable SegmentedRaftLogOutputStream file() {
        return (SegmentedRaftLogOutputStream) value(FILE, ratis);
    }
}
