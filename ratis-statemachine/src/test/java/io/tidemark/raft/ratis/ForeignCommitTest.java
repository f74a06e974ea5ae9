package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.Pulse;
import io.tidemark.raft.ratis.proto.PulseAnswer;
import io.tidemark.storage.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader whose only reachable follower is simulated by the test. */
class ForeignCommitTest {
    private static final GroupId GROUP = new GroupId(new UUID(7, 8));
    private static final PeerId LEADER = PeerId.parse("leader~00000001");

    private final Follower follower = new Follower();
    private ServerSocket followers;
    private ServerSocket silent;
    private TestNode node;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        followers = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        new Thread(() -> follower.serve(followers), "follower").start();
        node = new TestNode(LEADER, directory, new HashMap<>()).open();
        node.start(GROUP, List.of(node.peer(), peer("follower", followers), peer("silent", silent)));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
        followers.close();
        silent.close();
    }

    private static Peer peer(String name, ServerSocket socket) {
        return new Peer(new PeerId(name, "00000001"), "127.0.0.1:" + socket.getLocalPort(), Peer.Kind.VOTER);
    }

    /**
     * The follower answers a heartbeat late. By then it has a later leader, which has committed a different entry at
     * that index. The old leader doesn't know that yet, and must not treat its own entry as the committed one.
     */
    @Test
    void aFollowersCommitIndexAloneDoesNotAdvanceItsMatchIndex() {
        Await.until(() -> node.leads(GROUP), () -> "no leader");
        follower.followsAnother = true;

        CompletableFuture<Long> proposed = node.group(GROUP).propose(Register.Put.of("of one member"));
        Await.until(() -> follower.claims.get() >= 3, () -> follower.claims + " heartbeats answered");

        Await.never(
                Duration.ofMillis(300),
                () -> proposed.isDone() && !proposed.isCompletedExceptionally(),
                () -> "acknowledged, and held by one of three: " + proposed);
        follower.takeAll();
        Await.available(
                () -> Await.result(node.group(GROUP).propose(Register.Put.of("of two"))), () -> "nothing is committed");
    }

    private static final class Follower {
        /** If set, entries stay unanswered, and heartbeat responses claim that those indexes are committed. */
        volatile boolean followsAnother;

        /** The number of heartbeats answered with that claim since an entry arrived. */
        final AtomicInteger claims = new AtomicInteger();

        private final List<Socket> open = Collections.synchronizedList(new ArrayList<>());
        private volatile long lastIndex = -1;

        /**
         * Makes the follower accept entries from now on. Its connections are closed, so that unanswered entries are
         * resent.
         */
        void takeAll() {
            followsAnother = false;
            List.copyOf(open).forEach(Follower::close);
        }

        void serve(ServerSocket server) {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    open.add(socket);
                    new Thread(() -> serve(socket), "follower").start();
                } catch (IOException e) {
                    List.copyOf(open).forEach(Follower::close); // The test is over.
                }
            }
        }

        private void serve(Socket socket) {
            try (socket) {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                RawFrame.welcome(out, in);
                while (true) {
                    RawFrame request = RawFrame.read(in);
                    byte[] answer = answer(request);
                    if (answer.length > 0) {
                        new RawFrame(RawFrame.ANSWER, request.number(), Bytes.wrap(answer)).write(out);
                    }
                }
            } catch (IOException e) {
                open.remove(socket); // The leader is gone or will reconnect.
            }
        }

        private static void close(Socket socket) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Empty if the request gets no response. */
        private byte[] answer(RawFrame request) throws IOException {
            byte[] payload = request.payload().toArray();
            return switch (request.kind()) {
                case RawFrame.VOTE -> vote(RequestVoteRequestProto.parseFrom(payload));
                case RawFrame.APPEND -> heartbeat(AppendEntriesRequestProto.parseFrom(payload));
                case RawFrame.ENTRIES -> entries(ByteBuffer.wrap(payload));
                case RawFrame.COALESCED_HEARTBEAT -> coalescedHeartbeat(Pulse.parseFrom(payload));
                default -> new byte[0];
            };
        }

        private static RaftRpcReplyProto envelope(RaftRpcRequestProto request) {
            return RaftRpcReplyProto.newBuilder()
                    .setRequestorId(request.getRequestorId())
                    .setReplyId(request.getReplyId())
                    .setRaftGroupId(request.getRaftGroupId())
                    .setCallId(request.getCallId())
                    .setSuccess(true)
                    .build();
        }

        private static byte[] vote(RequestVoteRequestProto request) {
            return RequestVoteReplyProto.newBuilder()
                    .setServerReply(envelope(request.getServerRequest()))
                    .setTerm(request.getCandidateTerm())
                    .build()
                    .toByteArray();
        }

        private byte[] heartbeat(AppendEntriesRequestProto request) {
            if (followsAnother && lastIndex > request.getLeaderCommit()) {
                claims.incrementAndGet();
            }
            return AppendEntriesReplyProto.newBuilder()
                    .setServerReply(envelope(request.getServerRequest()))
                    .setTerm(request.getLeaderTerm())
                    .setResult(AppendResult.SUCCESS)
                    .setNextIndex(lastIndex + 1)
                    .setMatchIndex(-1)
                    .setFollowerCommit(followsAnother ? lastIndex : request.getLeaderCommit())
                    .setIsHearbeat(true)
                    .build()
                    .toByteArray();
        }

        /** Declines the coalesced heartbeat, so that the leader sends full heartbeats. */
        private static byte[] coalescedHeartbeat(Pulse coalescedHeartbeat) {
            PulseAnswer.Builder answer = PulseAnswer.newBuilder();
            for (int i = 0; i < coalescedHeartbeat.getGroupsCount(); i++) {
                answer.addFollowed(false);
            }
            return answer.build().toByteArray();
        }

        /** The request has: group, term, previous index and term, commit index, two peer ids, entries. */
        private byte[] entries(ByteBuffer request) {
            long term = request.getLong(16);
            long last = request.getLong(24);
            request.position(48);
            skip(request, request.getShort());
            skip(request, request.getShort());
            while (request.hasRemaining()) {
                skip(request, request.getInt());
                last++;
            }
            lastIndex = last;
            return followsAnother
                    ? new byte[0]
                    : ByteBuffer.allocate(33)
                            .put((byte) AppendResult.SUCCESS.getNumber())
                            .putLong(term)
                            .putLong(last + 1)
                            .putLong(last)
                            .putLong(-1)
                            .array();
        }

        private static void skip(ByteBuffer bytes, int count) {
            bytes.position(bytes.position() + count);
        }
    }
}
