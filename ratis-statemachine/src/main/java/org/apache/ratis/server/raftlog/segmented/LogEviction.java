package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.lang.reflect.Field;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;

/**
 * Lets go of the finished segments that a log keeps in memory, whenever the log asks for that. Ratis (3.3.0) has a thread for
 * it in each group, which needs the log's lock; a closing log holds that lock while it waits for the thread, for ever where both
 * meet. Nobody waits for this one.
 */
public final class LogEviction extends AwaitToRun {
    private static final Field EVICTION = field(SegmentedRaftLog.class, "cacheEviction");

    private final SegmentedRaftLog log;
    private final DivisionInfo member;
    private final Executor executor;

    private LogEviction(Division division, Executor executor) {
        super(division.getMemberId(), () -> {});
        log = (SegmentedRaftLog) division.getRaftLog();
        member = division.getInfo();
        this.executor = executor;
    }

    /** Takes the place of Ratis' thread, and waits for its end. The caller doesn't hold the log's lock. */
    public static void takeOver(Division division, Executor executor) {
        LogEviction own = new LogEviction(division, executor);
        AwaitToRun former = (AwaitToRun) value(EVICTION, own.log);
        set(EVICTION, own.log, own);
        former.close();
    }

    @Override
    public void signal() {
        try {
            executor.execute(this::evict);
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: closing, nothing is evicted any more", this);
        }
    }

    private void evict() {
        AutoCloseableLock held = log.writeLock();
        try {
            if (log.isOpened()) {
                long written = new LogWorker(log).ratis.getSafeCacheEvictIndex();
                log.getRaftLogCache()
                        .evictCache(member.getFollowerNextIndices(), written, member.getLastAppliedIndex());
            }
        } finally {
            held.close();
        }
    }

    @Override
    public void close() {}
}
