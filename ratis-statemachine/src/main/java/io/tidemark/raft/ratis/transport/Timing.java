package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.proto.ClockReading;

/** Receives the transport's time measurements and supplies the timeouts derived from them. Called on event loops. */
public interface Timing {
    /** For a node that measures nothing. */
    Timing NONE = new Timing() {};

    /** The current estimate of an election's duration; each timeout is extended by this amount. */
    default long electionMillis() {
        return 0;
    }

    /** Reports the latency of a vote that arrived after the candidate had stopped waiting. */
    default void lateVote(GroupId group, long nanos) {}

    /** This node's clock reading, for another node's request. */
    default ClockReading readClock() {
        return ClockReading.getDefaultInstance();
    }

    /**
     * Reports a reading that another node took between {@code askedAtNanos} ({@link System#nanoTime}) and now. Earlier
     * builds send an empty reading.
     */
    default void heardClock(String peer, ClockReading reading, long askedAtNanos) {}
}
