package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.proto.ClockReading;
import io.tidemark.raft.ratis.time.ClusterClock;
import io.tidemark.raft.ratis.time.ElectionTimeout;
import io.tidemark.raft.ratis.transport.Timing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Feeds this node's time measurements into its cluster clock and its election timeout. Thread-safe.
 *
 * @param groups the members that run on this node; only read here
 */
record HostTiming(Map<GroupId, RatisGroup<?, ?, ?>> groups, ClusterClock clock, ElectionTimeout elections, Disk disk)
        implements Timing {
    /** Fsyncs a directory and records the duration. */
    void sync(Path directory) throws IOException {
        long beganNanos = System.nanoTime();
        disk.sync(directory);
        elections.synced(System.nanoTime() - beganNanos);
    }

    @Override
    public long electionMillis() {
        return elections.millis(System.nanoTime());
    }

    @Override
    public void lateVote(GroupId id, long nanos) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && group.leadership().leader() == null) {
            elections.lateVote(nanos, System.nanoTime());
        }
    }

    @Override
    public ClockReading readClock() {
        return clock.read();
    }

    @Override
    public void heardClock(String peer, ClockReading reading, long askedAtNanos) {
        clock.heard(peer, reading, askedAtNanos);
        groups.values().forEach(RatisGroup::reviewIfElected);
    }
}
