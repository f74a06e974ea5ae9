package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.transport.Gate;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import io.tidemark.raft.ratis.transport.Member;
import io.tidemark.storage.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.impl.ElectionTimer;
import org.apache.ratis.server.impl.PatchedDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose only peer is simulated by the test, over one connection. */
class FollowerTest {
    private static final GroupId GROUP = new GroupId(new UUID(7, 8));
    private static final PeerId MEMBER = PeerId.parse("member~00000001");
    private static final PeerId FELLOW = PeerId.parse("fellow~00000001");
    private static final RaftRpcRequestProto ENVELOPE = RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8(FELLOW.toString()))
            .setReplyId(ByteString.copyFromUtf8(MEMBER.toString()))
            .setRaftGroupId(RaftGroupIdProto.newBuilder()
                    .setId(RaftGroupId.valueOf(GROUP.value()).toByteString()))
            .build();
    private static final AppendEntriesRequestProto HEARTBEAT = AppendEntriesRequestProto.newBuilder()
            .setServerRequest(ENVELOPE)
            .setLeaderTerm(1)
            .setLeaderCommit(-1)
            .build();
    private static final RequestVoteRequestProto VOTE = RequestVoteRequestProto.newBuilder()
            .setServerRequest(ENVELOPE)
            .setCandidateTerm(2)
            .build();

    private ServerSocket silent;
    private TestNode node;
    private PatchedDivision division;
    private Socket socket;
    private DataOutputStream out;
    private DataInputStream in;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        node = new TestNode(MEMBER, directory, new HashMap<>()).open();
        node.start(
                GROUP, List.of(new Peer(FELLOW, "127.0.0.1:" + silent.getLocalPort(), Peer.Kind.VOTER), node.peer()));
        division = (PatchedDivision) Objects.requireNonNull(node.host().calls().division(GROUP));
        socket = new Socket(
                InetAddress.getLoopbackAddress(),
                node.host().calls().transport().getInetSocketAddress().getPort());
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        out = new DataOutputStream(socket.getOutputStream());
        in = new DataInputStream(socket.getInputStream());
        RawFrame.greet(out, in);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        silent.close();
        node.close();
    }

    private void send(int kind, long number, MessageLite request) throws IOException {
        new RawFrame(kind, number, Bytes.wrap(request.toByteArray())).write(out);
    }

    private RawFrame ask(int kind, MessageLite request) throws IOException {
        send(kind, 1, request);
        return RawFrame.read(in);
    }

    private Gate eventLoops() {
        return ((Member.Machine) division.getStateMachine()).member().eventLoops();
    }

    private void leadWithoutTimeOut() throws IOException {
        do {
            ask(RawFrame.APPEND, HEARTBEAT);
        } while (!ElectionTimer.stop(division));
    }

    private static AppendEntriesRequestProto committedEntry(int featureLevel, String text) {
        byte[] content = EntryCodec.encode(
                EntryHeader.newBuilder().setFeatureLevel(featureLevel).build(), List.of(Bytes.utf8(text)));
        return HEARTBEAT.toBuilder()
                .setLeaderCommit(0)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(ClientId.randomId().toByteString())
                                .setLogData(ByteString.copyFrom(content))))
                .build();
    }

    @Test
    void theEventLoopIsNotBlockedWhileAVoteHoldsTheMonitor() throws IOException {
        leadWithoutTimeOut();
        PatchedDivision monitor = division;
        Await.until(() -> eventLoops().pass(() -> true), () -> "the new term isn't through");
        synchronized (monitor) { // Holds the monitor as a vote does during its fsync.
            send(RawFrame.VOTE, 2, VOTE);
            Await.until(() -> !eventLoops().pass(() -> true), () -> "the vote hasn't begun");
            send(RawFrame.APPEND, 3, HEARTBEAT);
            send(RawFrame.APPEND, 4, committedEntry(0, "m"));
            send(RawFrame.APPEND, 5, AppendEntriesRequestProto.getDefaultInstance());

            assertThat(RawFrame.read(in).number())
                    .as("the request for another peer")
                    .isEqualTo(5);
        }
        assertThat(List.of(RawFrame.read(in), RawFrame.read(in), RawFrame.read(in)))
                .extracting(RawFrame::number)
                .containsExactlyInAnyOrder(2L, 3L, 4L);
    }

    @Test
    void appendsQueuedForAStalledMemberAreBounded() throws IOException {
        AppendEntriesRequestProto large = HEARTBEAT.toBuilder()
                .addCommitInfos(CommitInfoProto.newBuilder()
                        .setServer(RaftPeerProto.newBuilder()
                                .setId(ENVELOPE.getRequestorId())
                                .setAddress("x".repeat(2 << 20))))
                .build();
        PatchedDivision monitor = division;
        synchronized (monitor) {
            for (int number = 0; number < 18; number++) {
                send(RawFrame.APPEND, number, large);
            }

            assertThat(RawFrame.read(in).payload().utf8()).isEqualTo("too much waits for the disk");
        }
    }

    @Test
    void aMemberClosesAlthoughAnApplyFailsMeanwhile() throws IOException {
        node.register.gate = new CountDownLatch(1);
        ask(RawFrame.APPEND, committedEntry(0, "poison"));
        Thread closer = new Thread(division::close);
        closer.start();
        Await.until(() -> Arrays.toString(closer.getStackTrace()).contains("Thread.join"), closer::getState);

        node.register.gate.countDown();

        Await.until(() -> !closer.isAlive(), () -> "it still waits for the thread that applies");
    }

    @Test
    void aMemberWhoseApplyHasFailedClosesAlthoughAnotherThreadClosesItToo() throws Exception {
        Field firstLockOfAClose = PatchedDivision.class.getSuperclass().getDeclaredField("jmxAdapter");
        firstLockOfAClose.setAccessible(true);
        node.register.gate = new CountDownLatch(1);
        ask(RawFrame.APPEND, committedEntry(0, "poison"));
        Thread updater = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(division.getMemberId() + "-StateMachineUpdater"))
                .findFirst()
                .orElseThrow();
        Await.until(() -> Arrays.toString(updater.getStackTrace()).contains("Register.apply"), updater::getState);
        CountDownLatch hostMayClose = new CountDownLatch(1);
        CountDownLatch hostWaits = new CountDownLatch(1);
        CompletableFuture<Boolean> held = node.host().tasks().run(GROUP, () -> {
            hostWaits.countDown();
            return hostMayClose.await(1, TimeUnit.MINUTES);
        });
        hostWaits.await();

        synchronized (firstLockOfAClose.get(division)) {
            node.register.gate.countDown();
            Await.until(() -> Arrays.toString(updater.getStackTrace()).contains(".unregister"), updater::getState);
            division.close();
        }
        hostMayClose.countDown();

        assertThat(Await.result(held)).isTrue();
        Await.until(() -> !updater.isAlive(), () -> "the thread that applies waits for itself");
    }

    @Test
    void requestsToAClosedMemberDoNotReachRatis() throws IOException {
        node.register.opens = false;
        division.close();

        assertThat(ask(RawFrame.APPEND, HEARTBEAT).payload().utf8()).endsWith("the group isn't open here");
    }

    @Test
    void anEntryOfANewerBuildIsNotAppliedAndTheNodeIsTold() throws IOException {
        int level = FeatureLevels.BUILD.newest() + 1;

        ask(RawFrame.APPEND, committedEntry(level, "m"));

        assertThat(Await.result(node.tooOld)).contains("entry 0 of group G has feature level " + level);
        assertThat(node.register.commands).hasValue(0);
        assertThat(node.host().damaged()).isEmpty();
    }

    @Test
    void aStaleCopyOfTwoVotersVotesOnlyIfTheCandidateKnowsNoThird() throws IOException {
        node.host()
                .staleDetector()
                .heard(Introduction.newBuilder()
                        .setReceiver(HandshakeListener.digest(MEMBER.toString()))
                        .addReceiverRuns(1)
                        .build());

        assertThat(ask(RawFrame.VOTE, VOTE).payload().utf8()).contains("has no vote");
        assertThat(ask(RawFrame.UNANIMOUS_VOTE, VOTE).kind()).isEqualTo(RawFrame.ANSWER);
    }

    @Test
    void aMemberCampaignsWithoutATimeoutWhenItsLeadersConnectionCloses() throws IOException {
        leadWithoutTimeOut();

        socket.close();

        Await.until(() -> division.getInfo().getLeaderId() == null, node.group(GROUP)::leadership);
    }
}
