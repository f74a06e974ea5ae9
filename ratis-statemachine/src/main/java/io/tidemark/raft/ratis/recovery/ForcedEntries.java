package io.tidemark.raft.ratis.recovery;

import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.Peer;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.replica.RatisCalls;
import io.tidemark.raft.recovery.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Writes entries into a closed log as if a leader of a new term had sent them. */
public final class ForcedEntries {
    private ForcedEntries() {}

    /** The position of the last entry in the log or the content. */
    public static LogPosition last(Path log, AppliedPosition applied) throws IOException {
        List<SegmentFile> segments = SegmentFile.list(log);
        for (int i = segments.size() - 1; i >= 0 && segments.get(i).end() > applied.index(); i--) {
            List<LogEntryProto> entries = segments.get(i).entries().list();
            LogEntryProto last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
            if (last != null && last.getIndex() > applied.index()) {
                return new LogPosition(last.getTerm(), last.getIndex());
            }
        }
        return new LogPosition(applied.term(), applied.index());
    }

    /**
     * Appends a configuration entry and one entry per command, all in one new segment. The log must be verified before
     * this call, and again before it is opened, which raises the stored term.
     */
    public static void append(
            Path log, AppliedPosition applied, long term, List<Peer> members, List<? extends Command> commands)
            throws IOException {
        long index = last(log, applied).index();
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        for (Peer member : members) {
            RaftPeerProto peer = RatisCalls.raftPeer(member).getRaftPeerProto();
            if (member.kind() == Peer.Kind.VOTER) {
                configuration.addPeers(peer);
            } else {
                configuration.addListeners(peer);
            }
        }
        List<LogEntryProto> entries = new ArrayList<>();
        entries.add(entry(term, ++index).setConfigurationEntry(configuration).build());
        EntryHeader header = EntryHeader.newBuilder()
                .setGroupNumber(applied.groupNumber())
                .setTerm(term)
                .setCommitIndex(applied.index())
                .setFeatureLevel(FeatureLevels.BUILD.newest())
                .build();
        for (Command command : commands) {
            StateMachineLogEntryProto.Builder data = StateMachineLogEntryProto.newBuilder()
                    .setClientId(ClientId.randomId().toByteString())
                    .setLogData(ByteString.copyFrom(EntryCodec.encode(header, List.of(command.encode()))));
            entries.add(entry(term, ++index).setStateMachineLogEntry(data).build());
        }
        for (SegmentFile segment : SegmentFile.list(log)) {
            if (segment.isOpen()) {
                segment.close();
            }
        }
        SegmentFile.create(log, entries);
    }

    private static LogEntryProto.Builder entry(long term, long index) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    }
}
