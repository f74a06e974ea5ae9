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
 * Purges logs. What is durable here could go at once, but a member that was away catches up from the others' logs: so they
 * are kept for it, on all nodes, because each of them may lead when it is back. What is kept on a node for others has a
 * common bound, which follows the free space of its disk and the memory that a log's index takes. Beyond it, the largest log
 * is no longer kept for the member that lacks most of it; that one fetches content instead.
 */
final class LogPurger {
    private static final Logger LOG = LoggerFactory.getLogger(LogPurger.class);

    private static final long KEPT_BYTES_MAX = 4L << 30;

    /** What Ratis holds in memory of each entry of a log, cached or not. */
    private static final int ENTRY_INDEX_BYTES = 160;

    /**
     * What may be kept on this node in all.
     *
     * @param bytes on disk
     */
    record Limits(long bytes, long entries) {
        /** For members that are away. */
        static Limits away(long diskBytes, long heapBytes) {
            return new Limits(Math.min(KEPT_BYTES_MAX, diskBytes / 8), heapBytes / 16 / ENTRY_INDEX_BYTES);
        }

        /** For members that are being filled now, and go on from the log when they are done. */
        static Limits filling(long diskBytes, long heapBytes) {
            return new Limits(diskBytes / 2, heapBytes / 8 / ENTRY_INDEX_BYTES);
        }
    }

    /** Entries and bytes of segments, all of whose entries this node doesn't need itself. */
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

    /** Purges what may go by now. Reads the names of the logs that are kept for others. */
    synchronized void purge() {
        logs.keySet().retainAll(groups.keySet());
        Map<LogRetention, Division> open = new HashMap<>();
        for (RatisGroup<?, ?, ?> group : groups.values()) {
            // Ratis would open the log of a division that has none yet.
            Division division = group.machine().logThread() == null ? null : calls.division(group.id());
            if (division != null) {
                LogRetention log = logs.computeIfAbsent(group.id(), id -> new LogRetention(() -> segments(id)));
                Map<String, Long> held = held(division);
                boolean isDone = log.look(new LogRetention.State(
                        division.getRaftLog().getStartIndex(),
                        group.machine().durable().index(),
                        held,
                        donor.givenUpTo(group.id())));
                if (isDone && division.getInfo().isLeader()) {
                    // Followers learn from the leader's next entry how far the others are, or from a heartbeat.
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

    interface Giving {
        /** False where there is nothing of that kind to give up. */
        boolean up(LogRetention log);
    }

    static void bound(List<LogRetention> open, Limits limits, Giving give) {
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

    /** The last entry that each other member is known to have committed; -1 where nothing is known. */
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
