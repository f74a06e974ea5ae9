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

/** What the audit needs of this node's member of a group. Any thread. */
public interface Replica {
    GroupId id();

    String name();

    GroupStore store();

    Leadership leadership();

    long appliedIndex();

    /** Empty while the member is down, and while two configurations overlap. */
    Set<PeerId> voters();

    Map<Integer, ReplicaExtent> holdings(Reads content);

    /** On the leader: appends an entry without commands. It may be lost. */
    void beginComparison();

    /** On the leader. It may fail. */
    void transferLeadership(PeerId target);

    /** Stops the member and marks it as damaged, so that it is removed, emptied and filled again. */
    void giveUp(String reason);

    /** Runs the change while nothing else writes to the store, and waits for it. */
    void betweenEntries(Runnable change) throws InterruptedException;

    /** A closed segment of the log that was read. */
    record Segment(long lastIndex, long bytes) {}

    /** Checks the first closed segment that begins after the index; empty if there is none. The member deals with damage. */
    Optional<Segment> checkLogAfter(long index) throws IOException;
}
