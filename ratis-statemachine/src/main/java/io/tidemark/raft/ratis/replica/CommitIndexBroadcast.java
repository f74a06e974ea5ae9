package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.GroupId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Sends the commit index to followers ahead of the next entry or heartbeat: first to all of them, then again to those
 * that couldn't use it because the entry itself hadn't arrived yet.
 */
public final class CommitIndexBroadcast {
    private static final long PAUSE_MILLIS = 10;

    /** A follower that still lags after this many rounds learns the commit index from the next heartbeat. */
    private static final int ROUNDS = 10;

    private final RatisCalls calls;
    private final Executor quick;
    private final GroupId id;
    private final long commitIndex;

    private CommitIndexBroadcast(RatisCalls calls, Executor quick, GroupId id, long commitIndex) {
        this.calls = calls;
        this.quick = quick;
        this.id = id;
        this.commitIndex = commitIndex;
    }

    public static void begin(RatisCalls calls, Executor quick, GroupId id, Division division) {
        calls.askForHeartbeat(id, division.getId());
        CommitIndexBroadcast spread =
                new CommitIndexBroadcast(calls, quick, id, division.getRaftLog().getLastCommittedIndex());
        spread.next(division, ROUNDS);
    }

    private void next(Division division, int rounds) {
        CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, quick)
                .execute(() -> round(division, rounds));
    }

    private void round(Division division, int rounds) {
        if (!division.getInfo().isLeader()) {
            return;
        }
        boolean behind = false;
        for (CommitInfoProto known : division.getCommitInfos()) {
            if (known.getCommitIndex() < commitIndex) {
                behind = true;
                calls.askForHeartbeat(id, RaftPeerId.valueOf(known.getServer().getId()));
            }
        }
        if (behind && rounds > 1) {
            next(division, rounds - 1);
        }
    }
}
