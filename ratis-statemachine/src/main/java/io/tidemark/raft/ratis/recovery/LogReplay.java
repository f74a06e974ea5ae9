package io.tidemark.raft.ratis.recovery;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.apply.Fragments;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.raft.ratis.log.StoredMembers;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.recovery.LogPosition;
import io.tidemark.raft.recovery.LogSummary;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.OverlayStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Applies the entries of a replica's log to an in-memory overlay of its content. It includes entries that aren't known
 * to be committed, and stops at the first missing or corrupt entry. Changes no file.
 */
public final class LogReplay {
    private final OverlayStore content;
    private final LogPosition applied;
    private final Fragments fragments = new Fragments();
    private final NavigableMap<Long, LogPosition> termEnds = new TreeMap<>();
    private final NavigableMap<Long, LogSummary.Configuration> configurations = new TreeMap<>();
    private AppliedPosition position;
    private long commitIndex;

    LogReplay(GroupId group, Reads stored) {
        content = new OverlayStore(group.toString(), stored);
        position = AppliedPosition.read(stored);
        applied = new LogPosition(position.term(), position.index());
        commitIndex = position.index();
    }

    /**
     * @param log the directory of the segments
     * @param initialMembers the configuration before the first entry; empty if it is unknown
     */
    public static LogReplay of(
            GroupId group, Reads stored, Path log, List<Peer> initialMembers, ReplicatedStateMachine<?, ?, ?> machine)
            throws IOException {
        LogReplay replay = new LogReplay(group, stored);
        replay.begin(log, initialMembers);
        replay.applyAll(log, machine);
        return replay;
    }

    /** After a failure, the content has the entries before it. */
    void applyAll(Path log, ReplicatedStateMachine<?, ?, ?> machine) throws IOException {
        machine.open(content);
        for (SegmentFile segment : SegmentFile.list(log)) {
            if (segment.end() > position.index() && segment.start() <= position.index() + 1) {
                for (LogEntryProto entry : segment.entries().list()) {
                    apply(entry, machine);
                }
            }
        }
    }

    private void begin(Path log, List<Peer> initialMembers) throws IOException {
        LogEntryProto members = position.index() < 0 ? null : StoredMembers.find(content, log);
        if (members != null) {
            configurations.put(members.getIndex(), configuration(members));
        } else if (position.index() < 0 && !initialMembers.isEmpty()) {
            configurations.put(
                    -1L,
                    LogSummary.empty(initialMembers.stream().map(Peer::id).toList())
                            .latestConfiguration());
        }
    }

    private <C extends Command, R, E> void apply(LogEntryProto entry, ReplicatedStateMachine<C, R, E> machine)
            throws IOException {
        if (entry.getIndex() <= position.index()) {
            return;
        }
        long timeNanos = position.timeNanos();
        long groupNumber = position.groupNumber();
        if (entry.hasConfigurationEntry()) {
            configurations.put(entry.getIndex(), configuration(entry));
        } else if (entry.hasStateMachineLogEntry()) {
            EntryCodec.Decoded decoded = EntryCodec.decode(
                    entry.getStateMachineLogEntry().getLogData().toByteArray());
            EntryHeader header = decoded.header();
            if (header.getFeatureLevel() > FeatureLevels.BUILD.newest()) {
                throw new NewerFormatException("entry " + entry.getIndex() + " has feature level "
                        + header.getFeatureLevel() + ", and this build speaks " + FeatureLevels.BUILD);
            }
            timeNanos = Math.max(timeNanos, header.getTimeNanos());
            groupNumber = groupNumber != 0 ? groupNumber : header.getGroupNumber();
            commitIndex = Math.max(commitIndex, header.getCommitIndex());
            Position at = new Position(entry.getIndex(), entry.getTerm(), header.getTerm(), timeNanos);
            List<C> commands = Fragments.commands(content, entry.getTerm(), decoded).stream()
                    .map(machine::decode)
                    .toList();
            WriteBatch batch = AppliedEntry.of(machine, content, at, commands).batch();
            fragments.record(batch, entry.getTerm(), decoded);
            content.write(batch);
        }
        position = new AppliedPosition(entry.getIndex(), entry.getTerm(), timeNanos, groupNumber);
        termEnds.put(entry.getTerm(), new LogPosition(entry.getTerm(), entry.getIndex()));
    }

    private static LogSummary.Configuration configuration(LogEntryProto entry) {
        return new LogSummary.Configuration(
                ids(entry.getConfigurationEntry().getPeersList()),
                ids(entry.getConfigurationEntry().getOldPeersList()));
    }

    private static Set<PeerId> ids(List<RaftPeerProto> peers) {
        return peers.stream()
                .map(peer -> PeerId.parse(peer.getId().toStringUtf8()))
                .collect(Collectors.toSet());
    }

    /** The content after the last entry. */
    public GroupStore content() {
        return content;
    }

    public LogSummary summary() {
        Long committed = configurations.floorKey(commitIndex);
        return new LogSummary(
                applied,
                List.copyOf(termEnds.values()),
                List.copyOf((committed == null ? configurations : configurations.tailMap(committed)).values()));
    }
}
