package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A compact AppendEntries request from a leader to a follower: Ratis' request without the unused fields.
 *
 * <p>Frame layout: group (16 bytes); term; index and term of the previous entry (index -1 for none); commit index (8
 * bytes each); the two peer ids (each with a 2-byte length); the entries (each with a 4-byte length).
 *
 * @param previous the entry that precedes these entries; null if they start the log
 * @param commitIndex the leader's commit index
 */
record AppendRequest(
        UUID group,
        ByteString leader,
        ByteString follower,
        long term,
        @Nullable TermIndex previous,
        long commitIndex,
        List<LogEntryProto> entries) {
    private static final int FIXED_BYTES = 16 + 4 * 8 + 2 * 2;

    long lastIndex() {
        return entries.get(entries.size() - 1).getIndex();
    }

    /** The caller must set the frame's {@link Frames#number}. */
    ByteBuf encode() {
        int length = FIXED_BYTES + leader.size() + follower.size();
        for (LogEntryProto entry : entries) {
            length += 4 + entry.getSerializedSize();
        }
        ByteBuf frame = Frames.frame(FrameKind.ENTRIES, length)
                .writeLong(group.getMostSignificantBits())
                .writeLong(group.getLeastSignificantBits())
                .writeLong(term)
                .writeLong(previous == null ? -1 : previous.getIndex())
                .writeLong(previous == null ? 0 : previous.getTerm())
                .writeLong(commitIndex);
        write(leader, frame);
        write(follower, frame);
        for (LogEntryProto entry : entries) {
            int size = entry.getSerializedSize();
            Frames.write(entry, size, frame.writeInt(size));
        }
        return frame;
    }

    private static void write(ByteString id, ByteBuf frame) {
        frame.writeShort(id.size());
        for (int i = 0; i < id.size(); i++) {
            frame.writeByte(id.byteAt(i));
        }
    }

    /** The entries share the payload's bytes. */
    static AppendRequest read(byte[] payload) throws IOException {
        ByteBuf in = Unpooled.wrappedBuffer(payload);
        try {
            UUID group = new UUID(in.readLong(), in.readLong());
            long term = in.readLong();
            long previousIndex = in.readLong();
            long previousTerm = in.readLong();
            long commitIndex = in.readLong();
            ByteString leader = readId(payload, in);
            ByteString follower = readId(payload, in);
            List<LogEntryProto> entries = new ArrayList<>(1);
            while (in.isReadable()) {
                int size = in.readInt();
                entries.add(Frames.parse(LogEntryProto.parser(), payload, in.readerIndex(), size));
                in.skipBytes(size);
            }
            if (entries.isEmpty()) {
                throw new IOException("no entries");
            }
            TermIndex previous = previousIndex < 0 ? null : TermIndex.valueOf(previousTerm, previousIndex);
            return new AppendRequest(group, leader, follower, term, previous, commitIndex, entries);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("entries that end too early", e);
        }
    }

    private static ByteString readId(byte[] payload, ByteBuf in) {
        int size = in.readUnsignedShort();
        ByteString id = ByteString.copyFrom(payload, in.readerIndex(), size);
        in.skipBytes(size);
        return id;
    }

    /** Converts to Ratis' request type. */
    AppendEntriesRequestProto toRequest() {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader)
                        .setReplyId(follower)
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(group).toByteString())))
                .setLeaderTerm(term)
                .setLeaderCommit(commitIndex)
                .addAllEntries(entries);
        if (previous != null) {
            request.setPreviousLog(previous.toProto());
        }
        return request.build();
    }
}
