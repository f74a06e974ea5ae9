package io.tidemark.raft.ratis;

import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.LogEndMarker;
import io.tidemark.raft.ratis.log.LogVerifier;
import io.tidemark.raft.ratis.log.SegmentDirectorySync;
import io.tidemark.raft.ratis.log.StoredMembers;
import io.tidemark.raft.ratis.replica.RatisCalls;
import io.tidemark.storage.Reads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.segmented.LogEviction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes divisions; a division is Ratis' object for one member of a group. Used by one thread at a time per
 * group.
 */
final class Divisions {
    private static final Logger LOG = LoggerFactory.getLogger(Divisions.class);

    private final RatisCalls calls;
    private final GroupFiles files;
    private final Disk disk;
    private final Executor slow;
    private final Set<GroupId> reachable;
    private final Function<GroupId, Optional<Peer>> onlyHolder;

    /**
     * @param reachable the groups that accept requests from other nodes; maintained by this class
     * @param onlyHolder returns this node if it is certain that no other node has a member of the group
     */
    Divisions(
            RatisCalls calls,
            GroupFiles files,
            Disk disk,
            Executor slow,
            Set<GroupId> reachable,
            Function<GroupId, Optional<Peer>> onlyHolder) {
        this.onlyHolder = onlyHolder;
        this.calls = calls;
        this.files = files;
        this.disk = disk;
        this.slow = slow;
        this.reachable = reachable;
    }

    /**
     * Verifies the log. Must be called before each opening, because entries read from the log count as durable from
     * then on.
     *
     * @param content must be fully durable
     */
    Examined examine(GroupId id, Reads content) throws IOException {
        AppliedPosition applied = AppliedPosition.read(content);
        long held = Math.max(applied.index(), examineLog(id, applied));
        boolean needsSnapshot = files.hasJoined(id) && !AppliedPosition.isBegun(content);
        if (needsSnapshot && held >= 0) {
            throw new DamagedGroupException(
                    "group " + id + ": its log has entries, but not the state that they follow");
        }
        return new Examined(members(id, content, applied), new LogEndMarker(files.reached(id), held), needsSnapshot);
    }

    /**
     * The information needed to open a log.
     *
     * @param members the configuration to start with; empty if Ratis finds it in its files or learns it from a leader
     * @param needsSnapshot whether the member has joined a running group and is still empty; only the initial members
     *     have the state that precedes the log
     */
    record Examined(List<Peer> members, LogEndMarker end, boolean needsSnapshot) {}

    private List<Peer> members(GroupId id, Reads content, AppliedPosition applied) throws IOException {
        Optional<List<Peer>> initialMembers = applied.index() < 0 ? files.initialMembers(id) : Optional.empty();
        if (initialMembers.isPresent()) {
            return initialMembers.get();
        }
        Path log = files.log(id);
        if (StoredMembers.restore(content, log) || StoredMembers.isLogged(log, 0, Math.max(0, applied.index()))) {
            return List.of();
        }
        return List.of(onlyHolder
                .apply(id)
                .orElseThrow(() -> new DamagedGroupException("group " + id + ": the record of its members is lost")));
    }

    /** Returns the last index; -1 for an empty log. */
    private long examineLog(GroupId id, AppliedPosition applied) throws IOException {
        boolean distrusted = files.isLogDistrusted(id);
        long lastIndex;
        try {
            lastIndex =
                    new LogVerifier(files.log(id), applied.index(), applied.groupNumber(), disk).examine(distrusted);
        } catch (IOException e) {
            files.distrustLog(id); // After a failed fsync, the next one succeeds without writing anything.
            files.keepDistrust(id);
            throw e;
        }
        if (distrusted) {
            files.trustLog(id);
        }
        return lastIndex;
    }

    /** Opens the division. Ratis reads the log and the content during this call. */
    void open(RatisGroup<?, ?, ?> group, Examined log) throws IOException {
        files.unlock(group.id());
        group.watchLog(new SegmentDirectorySync(files.log(group.id()), disk, () -> calls.division(group.id())), log);
        calls.add(group.id(), group.machine(), log.members());
        Division division = calls.division(group.id());
        if (division != null) {
            LogEviction.install(division.getRaftLog());
        }
        reachable.add(group.id());
        if (group.isOnlyVoter()) {
            calls.campaign(group.id()); // The only voter needn't wait for a leader.
        }
    }

    /** Stops the member from answering other nodes, because its in-memory state can't be trusted. */
    void cutOff(GroupId id) {
        reachable.remove(id);
    }

    /** Does nothing if no division is open. */
    void close(RatisGroup<?, ?, ?> group) throws IOException {
        GroupId id = group.id();
        cutOff(id);
        group.machine().member().requests().shut();
        try {
            new DivisionCloser(calls, List.of(group)).run(slow, () -> calls.remove(id));
        } catch (GroupMismatchException e) {
            LOG.debug("no such division group={}", id);
        }
    }
}
