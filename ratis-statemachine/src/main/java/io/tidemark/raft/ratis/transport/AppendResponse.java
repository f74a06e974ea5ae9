package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;

/**
 * A follower's response to an {@link AppendRequest} or a heartbeat.
 *
 * @param nextIndex the index that the follower expects next
 * @param matchIndex the last index on the follower's disk that matches the leader's log
 * @param commitIndex the follower's commit index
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

    /** The caller must set the frame's {@link Frames#number}. */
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
