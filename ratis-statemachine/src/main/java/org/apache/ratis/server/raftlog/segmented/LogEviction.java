package org.apache.ratis.server.raftlog.segmented;

import java.lang.reflect.Field;
import org.apache.ratis.server.impl.PrivateFields;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.Daemon;

/**
 * Stops a log's cache eviction thread without waiting for it, to avoid a deadlock: that thread needs the log's lock,
 * and in Ratis 3.3.0 a closing log holds the lock while it waits for the thread.
 */
public final class LogEviction extends AwaitToRun {
    private static final Field EVICTION = PrivateFields.field(SegmentedRaftLog.class, "cacheEviction");

    private final AwaitToRun ratis;

    private LogEviction(RaftLog log) {
        super(log, () -> {});
        ratis = (AwaitToRun) PrivateFields.value(EVICTION, log);
    }

    public static void install(RaftLog log) {
        PrivateFields.set(EVICTION, log, new LogEviction(log));
    }

    @Override
    public void signal() {
        ratis.signal();
    }

    @Override
    public void close() {
        Daemon.newBuilder()
                .setName(ratis + "-close")
                .setRunnable(ratis::close)
                .build()
                .start();
    }
}
