package io.tidemark.raft.ratis.transport;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The transport's state for one opening of a division, and its interface to that division's state machine. Thread-safe.
 */
public final class Member {
    /** Implemented by the state machine of each division that uses this transport. */
    public interface Machine {
        Member member();

        /** Whether anything waits for entries to be applied on followers. */
        boolean isAwaitedOnFollowers();

        /**
         * Whether the group is known to have started empty, so that its log from the first entry on determines its
         * whole state.
         */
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
     * The gate that keeps event loops from blocking on the division's monitor, which Ratis holds while it syncs a new
     * term or a vote. An event loop takes the monitor only inside this gate, after checking there that the member is
     * the leader or knows its leader. Any operation that may change the term or vote shuts the gate first.
     */
    public Gate eventLoops() {
        return eventLoops;
    }

    /**
     * The gate for other members' requests. Shut before the division closes, because Ratis logs each late request with
     * a stack trace.
     */
    public Gate requests() {
        return requests;
    }

    /** The highest commit index received from a leader; -1 for none. This member may not have that entry yet. */
    public long leaderCommit() {
        return leaderCommit.get();
    }

    void heardCommit(long index) {
        leaderCommit.accumulateAndGet(index, Math::max);
    }

    /**
     * When this member last received a request from a leader of its own or a later term; initially, when it was opened.
     */
    public long leaderContactAtNanos() {
        return heardAtNanos;
    }

    void onLeaderContact() {
        heardAtNanos = System.nanoTime();
    }
}
