package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.proto.ClockReading;

/** What the transport measures of time, and the timeouts that follow from it. Called on event loops. */
public interface Timing {
    /** Of a node that measures nothing. */
    Timing NONE = new Timing() {};

    /** How long an election takes at present; each timeout grows by it. */
    default long electionMillis() {
        return 0;
    }

    /** A voter has answered after so long, when the candidate had stopped waiting. */
    default void lateVote(GroupId group, long nanos) {}

    /** For another node that asks. */
    default ClockReading readClock() {
        return ClockReading.getDefaultInstance();
    }

    /** Another node has read its clock between then ({@link System#nanoTime}) and now. Earlier builds leave it empty. */
    default void heardClock(String peer, ClockReading reading, long askedAtNanos) {}
}
