package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;

/**
 * What a follower says to {@link AppendRequest}, and to a heartbeat.
 *
 * @param nextIndex the entry that it wants next
 * @param matchIndex the last entry that it holds as the leader does, on its disk
 * @param commitIndex what it knows to be committed
 */
record AppendResponse(AppendResult result, long term, long nextIndex, long matchIndex, long commitIndex) {
    private static final int BYTES = 1 + 4 * 8;

    static AppendResponse of(AppendEntriesReplyProto reply) {
        return new AppendResponse(
                reply.getResult(),
                reply.getTerm(),
                reply.getNextIndex(),
                reply.getMatchIndex(),
                reply.getFollowerCommit());
    }

    /** Its {@link Frames#number} is to be set. */
    ByteBuf encode() {
        return Frames.frame(FrameKind.ANSWER, BYTES)
                .writeByte(result.getNumber())
                .writeLong(term)
                .writeLong(nextIndex)
                .writeLong(matchIndex)
                .writeLong(commitIndex);
    }

    static AppendResponse read(byte[] payload) throws IOException {
        AppendResult result = payload.length == BYTES ? AppendResult.forNumber(payload[0]) : null;
        if (result == null) {
            throw new IOException("not an answer to entries: " + payload.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(payload, 1, BYTES - 1);
        return new AppendResponse(result, in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
