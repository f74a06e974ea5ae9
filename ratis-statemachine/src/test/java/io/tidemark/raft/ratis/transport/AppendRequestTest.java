package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AppendRequestTest {
    private static final ByteString LEADER = ByteString.copyFromUtf8("n1~00000001");
    private static final ByteString FOLLOWER = ByteString.copyFromUtf8("n2~00000002");

    @Test
    void entriesArriveAsTheyWereSent() throws IOException {
        AppendRequest sent = entries(TermIndex.valueOf(3, 41), entry(4, 42, "first"), entry(4, 43, ""));

        AppendRequest read = AppendRequest.read(payload(sent.encode()));

        assertThat(read).isEqualTo(sent);
        assertThat(read.lastIndex()).isEqualTo(43);
    }

    @Test
    void theFirstEntriesOfALogHaveNoPreviousEntry() throws IOException {
        AppendRequest read =
                AppendRequest.read(payload(entries(null, entry(1, 0, "x")).encode()));

        assertThat(read.previous()).isNull();
        assertThat(read.toRequest().hasPreviousLog()).isFalse();
    }

    @Test
    void theRatisRequestHasTheSameFields() {
        AppendRequest entries = entries(TermIndex.valueOf(3, 41), entry(4, 42, "first"));

        AppendEntriesRequestProto request = entries.toRequest();

        assertThat(request.getServerRequest().getRequestorId()).isEqualTo(LEADER);
        assertThat(request.getServerRequest().getReplyId()).isEqualTo(FOLLOWER);
        assertThat(request.getLeaderTerm()).isEqualTo(5);
        assertThat(TermIndex.valueOf(request.getPreviousLog())).isEqualTo(TermIndex.valueOf(3, 41));
        assertThat(request.getLeaderCommit()).isEqualTo(40);
        assertThat(request.getEntriesList()).isEqualTo(entries.entries());
    }

    @Test
    void aTruncatedPayloadIsRefused() {
        byte[] payload = payload(entries(null, entry(1, 0, "x")).encode());

        assertThatThrownBy(() -> AppendRequest.read(Arrays.copyOf(payload, payload.length - 1)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> AppendRequest.read(new byte[7])).isInstanceOf(IOException.class);
    }

    @Test
    void answersArriveAsTheyWereSent() throws IOException {
        AppendResponse sent = new AppendResponse(AppendResult.INCONSISTENCY, 7, 12, -1, 9);

        assertThat(AppendResponse.read(payload(sent.encode()))).isEqualTo(sent);
        assertThatThrownBy(() -> AppendResponse.read(new byte[3])).isInstanceOf(IOException.class);
    }

    private static AppendRequest entries(@Nullable TermIndex previous, LogEntryProto... entries) {
        return new AppendRequest(new UUID(1, 2), LEADER, FOLLOWER, 5, previous, 40, List.of(entries));
    }

    private static LogEntryProto entry(long term, long index, String content) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8(content)))
                .build();
    }

    private static byte[] payload(ByteBuf frame) {
        try {
            byte[] payload = new byte[frame.getInt(0)];
            frame.skipBytes(Frames.HEADER_BYTES).readBytes(payload);
            assertThat(frame.isReadable()).isFalse();
            return payload;
        } finally {
            frame.release();
        }
    }
}
