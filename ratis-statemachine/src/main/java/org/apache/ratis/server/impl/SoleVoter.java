package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PrivateFields.call;
import static org.apache.ratis.server.impl.PrivateFields.method;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * In a group with one voter, a small entry that is under way alone is committed and applied by the thread that has synced it:
 * waking another one for that costs a quarter of the entry. Entries that come close together, and large ones, are applied beside
 * the next sync.
 *
 * <p>That thread must not wait for one that waits for it. Only a follower does so while it holds a lock, to cut its log or
 * because the log's queue is full; and nobody else can lead before this log's thread has synced a change of members.
 */
final class SoleVoter {
    private static final int SMALL_BYTES = 16 << 10;
    private static final Method APPLY = method(StateMachineUpdater.class, "applyLog", CompletableFuture.class);

    /** What Ratis joins the futures of applies with; a {@link ShortcutDivision} makes none. */
    private static final CompletableFuture<Void> NONE_UNDER_WAY = CompletableFuture.completedFuture(null);

    private final RaftServerImpl division;
    private final ApplySignal signal;
    private volatile long lastSmallIndex = RaftLog.INVALID_LOG_INDEX;

    SoleVoter(RaftServerImpl division, ApplySignal signal) {
        this.division = division;
        this.signal = signal;
    }

    /** Before the leader appends an entry for its state machine, under Ratis' monitor. */
    void proposing(long index, int bytes) {
        if (bytes <= SMALL_BYTES) {
            lastSmallIndex = index;
        }
    }

    /**
     * On the log's thread, behind a sync. Takes no monitor, under which alone the members are known for certain: so the entry
     * must be one that was proposed under it, with all before it applied. False where it is left to the thread that applies.
     */
    boolean apply(Voters voters) {
        RaftLog log = division.getRaftLog();
        long index = log.getFlushIndex();
        boolean isAlone = voters.others().isEmpty()
                && index == lastSmallIndex
                && index == division.getInfo().getLastAppliedIndex() + 1
                && voters.configuration().equals(division.getRaftConf());
        return isAlone
                && signal.standIn(() -> {
                    log.updateCommitIndex(index, voters.leader().getCurrentTerm(), true);
                    call(APPLY, division.getState().getStateMachineUpdater(), NONE_UNDER_WAY);
                })
                && log.getLastCommittedIndex() >= index;
    }
}
