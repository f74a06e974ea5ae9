package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The audit's interface to this node's member of a group. Thread-safe. */
public interface Replica {
    GroupId id();

    String name();

    GroupStore store();

    Leadership leadership();

    long appliedIndex();

    /** Empty while the member is down, and during joint consensus. */
    Set<PeerId> voters();

    Map<Integer, ReplicaExtent> extents(Reads content);

    /** On the leader: appends an entry without commands. The entry may be lost. */
    void beginComparison();

    /** On the leader. The transfer may fail. */
    void transferLeadership(PeerId target);

    /** Stops the member and marks it as damaged, so that it is removed, wiped and rebuilt from a snapshot. */
    void giveUp(String reason);

    /** Runs the change while nothing else writes to the store, and waits for it. */
    void betweenEntries(Runnable change) throws InterruptedException;

    /** A closed log segment that has been checked. */
    record Segment(long lastIndex, long bytes) {}

    /**
     * Checks the first closed segment that starts after the index; empty if there is none. The member itself handles
     * any corruption.
     */
    Optional<Segment> checkLogAfter(long index) throws IOException;
}
