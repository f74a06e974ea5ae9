package io.tidemark.raft.ratis.transport;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;

/** What the transport keeps for one opening of a division, and what it asks of that division's state machine. Any thread. */
public final class Member {
    /** The state machine of each division that uses this transport. */
    public interface Machine {
        Member member();

        /** Whether somebody waits for what a follower has applied. */
        boolean isAwaitedOnFollowers();

        /** Whether the group is known to have begun with nothing, so that its log from the first entry on is all of it. */
        boolean beganEmpty();
    }

    private final Gate eventLoops = new Gate();
    private final Gate requests = new Gate();
    private final AtomicLong leaderCommit = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
    private volatile long heardAtNanos = System.nanoTime();

    static Machine machineOf(Division division) {
        return (Machine) division.getStateMachine();
    }

    static Member of(Division division) {
        return machineOf(division).member();
    }

    /**
     * Ratis syncs a new term or a vote under the division's monitor. So an event loop takes the monitor only inside this gate,
     * after it has seen there that the member leads or knows its leader. Whatever may bring a term or a vote shuts the gate first.
     */
    public Gate eventLoops() {
        return eventLoops;
    }

    /** For other members' requests. Shut before the division closes: Ratis logs each late one with a stack trace. */
    public Gate requests() {
        return requests;
    }

    /** The last entry that a leader has called committed; -1 for none. This member may lack it. */
    public long leaderCommit() {
        return leaderCommit.get();
    }

    void heardCommit(long index) {
        leaderCommit.accumulateAndGet(index, Math::max);
    }

    /** When this member last had a request from a leader of its term or a later one, or else was opened. */
    public long heardLeaderAtNanos() {
        return heardAtNanos;
    }

    void heardLeader() {
        heardAtNanos = System.nanoTime();
    }
}
