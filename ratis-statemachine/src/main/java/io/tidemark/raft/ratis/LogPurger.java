package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.raft.ratis.replica.RatisCalls;
import io.tidemark.raft.ratis.snapshot.SnapshotSender;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the Raft logs. Entries that are durable in the local store could be purged immediately, but a member that was
 * offline catches up from the other members' logs. Every node therefore retains entries for that member, because any of
 * them may be the leader when it returns.
 *
 * <p>The entries retained on a node share one limit, derived from the free disk space and from the memory that the log
 * index uses. Above the limit, the largest log is no longer retained for its most lagging member, which then needs a
 * snapshot.
 */
final class LogPurger {
    private static final Logger LOG = LoggerFactory.getLogger(LogPurger.class);

    private static final long KEPT_BYTES_MAX = 4L << 30;

    /** The memory that Ratis uses per log entry, whether or not the entry is cached. */
    private static final int ENTRY_INDEX_BYTES = 160;

    /**
     * The total that this node may retain.
     *
     * @param bytes on disk
     */
    record Limits(long bytes, long entries) {
        /** The limits for members that are offline. */
        static Limits away(long diskBytes, long heapBytes) {
            return new Limits(Math.min(KEPT_BYTES_MAX, diskBytes / 8), heapBytes / 16 / ENTRY_INDEX_BYTES);
        }

        /** The limits for members that are receiving a snapshot and will continue from the log afterwards. */
        static Limits filling(long diskBytes, long heapBytes) {
            return new Limits(diskBytes / 2, heapBytes / 8 / ENTRY_INDEX_BYTES);
        }
    }

    /** The total size of segments that hold no entry that this node itself needs. */
    record Size(long bytes, long entries) {
        static final Size NOTHING = new Size(0, 0);

        Size plus(Size other) {
            return new Size(bytes + other.bytes, entries + other.entries);
        }

        boolean exceeds(Limits limits) {
            return bytes > limits.bytes || entries > limits.entries;
        }
    }

    private final Map<GroupId, RatisGroup<?, ?, ?>> groups;
    private final RatisCalls calls;
    private final GroupFiles files;
    private final SnapshotSender donor;
    private final LongSupplier freeBytes;
    private final Map<GroupId, LogRetention> logs = new HashMap<>();

    /**
     * @param groups the members that run on this node; only read here
     * @param freeBytes on the disk that the logs are on
     */
    LogPurger(
            Map<GroupId, RatisGroup<?, ?, ?>> groups,
            RatisCalls calls,
            GroupFiles files,
            SnapshotSender donor,
            LongSupplier freeBytes) {
        this.groups = groups;
        this.calls = calls;
        this.files = files;
        this.donor = donor;
        this.freeBytes = freeBytes;
    }

    /**
     * Purges all entries that are no longer needed. Lists the segment files of logs that are retained for other
     * members.
     */
    synchronized void purge() {
        logs.keySet().retainAll(groups.keySet());
        Map<LogRetention, Division> open = new HashMap<>();
        for (RatisGroup<?, ?, ?> group : groups.values()) {
            // Ratis would open the log of a division that hasn't opened it yet.
            Division division = group.machine().logThread() == null ? null : calls.division(group.id());
            if (division != null) {
                LogRetention log = logs.computeIfAbsent(group.id(), id -> new LogRetention(() -> segments(id)));
                Map<String, Long> held = held(division);
                boolean isDone = log.check(new LogRetention.State(
                        division.getRaftLog().getStartIndex(),
                        group.machine().durable().index(),
                        held,
                        donor.oldestSnapshotIndex(group.id())));
                if (isDone && division.getInfo().isLeader()) {
                    // Followers learn the other members' progress from the leader's next entry or heartbeat.
                    held.keySet().forEach(member -> calls.askForHeartbeat(group.id(), RaftPeerId.valueOf(member)));
                }
                open.put(log, division);
            }
        }
        bound(new ArrayList<>(open.keySet()));
        open.forEach((log, division) -> purge(division.getRaftLog(), log.purgeIndex()));
    }

    private static void purge(RaftLog log, long index) {
        try {
            log.purge(index);
        } catch (IllegalStateException e) {
            if (log.isOpened()) {
                throw e;
            }
            LOG.debug("a log was closed before its purge cause={}", e.toString());
        }
    }

    private void bound(List<LogRetention> open) {
        Size kept = total(open);
        if (kept.equals(Size.NOTHING)) {
            return;
        }
        long free = freeBytes.getAsLong();
        long disk = free == 0 ? 0 : free + kept.bytes();
        long heap = Runtime.getRuntime().maxMemory();
        bound(open, Limits.away(disk, heap), LogRetention::giveUpFarthest);
        bound(open, Limits.filling(disk, heap), LogRetention::giveUpFilling);
    }

    interface RetentionRelease {
        /** Stops retaining the log for some members; returns false if there are no such members. */
        boolean up(LogRetention log);
    }

    static void bound(List<LogRetention> open, Limits limits, RetentionRelease give) {
        List<LogRetention> candidates = new ArrayList<>(open);
        while (total(open).exceeds(limits)) {
            Optional<LogRetention> largest = candidates.stream()
                    .max(Comparator.comparingDouble(log -> (double) log.kept().bytes() / Math.max(1, limits.bytes())
                            + (double) log.kept().entries() / Math.max(1, limits.entries())));
            if (largest.isEmpty()) {
                return;
            }
            if (!give.up(largest.get())) {
                candidates.remove(largest.get());
            }
        }
    }

    private static Size total(List<LogRetention> logs) {
        return logs.stream().map(LogRetention::kept).reduce(Size.NOTHING, Size::plus);
    }

    /** The last index that each other member is known to have committed; -1 if unknown. */
    private static Map<String, Long> held(Division division) {
        Map<String, Long> held = new TreeMap<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : division.getRaftConf().getAllPeers(role)) {
                held.put(peer.getId().toString(), -1L);
            }
        }
        for (CommitInfoProto known : division.getCommitInfos()) {
            held.put(known.getServer().getId().toStringUtf8(), known.getCommitIndex());
        }
        held.remove(division.getId().toString());
        return held;
    }

    private List<LogRetention.Segment> segments(GroupId id) {
        List<LogRetention.Segment> segments = new ArrayList<>();
        try {
            for (SegmentFile file : SegmentFile.list(files.log(id))) {
                if (!file.isOpen()) {
                    segments.add(new LogRetention.Segment(file.start(), file.end(), Files.size(file.path())));
                }
            }
        } catch (IOException e) {
            LOG.debug("a log's files changed during the purge check group={} cause={}", id, e.toString());
        }
        return segments;
    }
}
