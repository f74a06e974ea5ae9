package io.tidemark.raft.ratis;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.storage.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower with two competing leaders, which the test simulates over the wire protocol. */
class AppendTest {
    private static final GroupId GROUP = new GroupId(new UUID(5, 6));
    private static final PeerId FOLLOWER = PeerId.parse("follower~00000001");
    private static final PeerId FIRST = PeerId.parse("first~00000001");
    private static final PeerId SECOND = PeerId.parse("second~00000001");

    /** Ratis runs code injected under this name on a log's writer thread, before that thread takes its first task. */
    private static final String LOG_THREAD_BEGINS = "SegmentedRaftLogWorker.runWorker";

    private final CountDownLatch diskAnswers = new CountDownLatch(1);
    private ServerSocket silent;
    private TestNode node;
    private List<Peer> initialMembers;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        String nobody = "127.0.0.1:" + silent.getLocalPort();
        node = new TestNode(FOLLOWER, directory, new HashMap<>()).open();
        initialMembers = List.of(
                new Peer(FIRST, nobody, Peer.Kind.VOTER), new Peer(SECOND, nobody, Peer.Kind.VOTER), node.peer());
        node.start(GROUP, initialMembers);
    }

    @AfterEach
    void close() throws IOException {
        diskAnswers.countDown();
        CodeInjectionForTesting.remove(LOG_THREAD_BEGINS);
        node.close();
        silent.close();
    }

    private static LogEntryProto entry(long term, long index) {
        EntryHeader header =
                EntryHeader.newBuilder().setGroupNumber(7).setTerm(term).build();
        ByteString content = ByteString.copyFrom(EntryCodec.encode(header, List.of(Bytes.utf8("of " + term))));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(content))
                .build();
    }

    private static AppendEntriesRequestProto append(PeerId leader, long term, long first, long last) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(leader.toString()).toByteString())
                        .setReplyId(RaftPeerId.valueOf(FOLLOWER.toString()).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(GROUP.value()).toByteString())))
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
        if (first > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(first - 1));
        }
        for (long index = first; index <= last; index++) {
            request.addEntries(entry(term, index));
        }
        return request.build();
    }

    /** Sends the request over a separate connection. */
    private CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    int port = Integer.parseInt(node.host().address().split(":")[1]);
                    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(60));
                        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                        DataInputStream in = new DataInputStream(socket.getInputStream());
                        RawFrame.greet(out, in);
                        new RawFrame(RawFrame.APPEND, 1, Bytes.wrap(request.toByteArray())).write(out);
                        RawFrame answer = RawFrame.read(in);
                        if (answer.kind() != RawFrame.ANSWER) {
                            throw new IllegalStateException(answer.payload().utf8());
                        }
                        return AppendEntriesReplyProto.parseFrom(
                                answer.payload().toArray());
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task, "leader").start());
    }

    private void hangTheDisk() {
        CountDownLatch hangs = new CountDownLatch(1);
        CodeInjectionForTesting.put(LOG_THREAD_BEGINS, (local, remote, arguments) -> {
            if (String.valueOf(local).equals(FOLLOWER.toString())) {
                hangs.countDown();
                try {
                    diskAnswers.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            return true;
        });
        node.host().stop(GROUP).join();
        node.start(GROUP, initialMembers);
        Await.until(() -> hangs.getCount() == 0, () -> "the log's thread didn't begin");
    }

    /** Until the truncation of the first leader's entries is on disk, a power loss would bring them back. */
    @Test
    void aResentAppendIsAnsweredOnceTheTruncationIsDone() {
        assertThat(Await.result(send(append(FIRST, 1, 0, 9))).getMatchIndex()).isEqualTo(9);
        hangTheDisk();

        CompletableFuture<AppendEntriesReplyProto> sent = send(append(SECOND, 2, 5, 8));
        Await.until(
                () -> node.group(GROUP).leadership().term() == 2 && lastIndex() == 8,
                () -> sent + " " + node.group(GROUP).leadership() + " " + lastIndex());
        CompletableFuture<AppendEntriesReplyProto> repeated = send(append(SECOND, 2, 5, 8));

        Await.never(Duration.ofMillis(500), () -> sent.isDone() || repeated.isDone(), () -> sent + ", " + repeated);
        diskAnswers.countDown();
        for (CompletableFuture<AppendEntriesReplyProto> reply : List.of(sent, repeated)) {
            assertThat(Await.result(reply).getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(Await.result(reply).getMatchIndex()).isEqualTo(8);
        }
    }

    /**
     * The candidate's election waits for silent voters. Ratis' append would wait for the election, then truncate the
     * entries that arrived in the meantime.
     */
    @Test
    void aLateAppendOfAFormerTermLeavesTheLogAlone() {
        assertThat(Await.result(send(append(FIRST, 1, 0, 4))).getMatchIndex()).isEqualTo(4);
        Await.until(() -> division().getInfo().isCandidate(), () -> division().getInfo());
        CompletableFuture<AppendEntriesReplyProto> late = send(append(FIRST, 1, 5, 5));
        Await.until(() -> division().getInfo().getLeaderId() != null, () -> late);

        assertThat(Await.result(send(append(SECOND, 2, 5, 6))).getMatchIndex()).isEqualTo(6);
        Await.result(late.handle((reply, refusal) -> true));

        assertThat(division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 6));
    }

    @Test
    void aCommittedEntryIsNeverTruncated() {
        Await.result(send(append(FIRST, 1, 0, 4).toBuilder().setLeaderCommit(4).build()));
        RaftLog log = division().getRaftLog();

        assertThatThrownBy(() -> log.append(List.of(entry(2, 3)))).hasMessageContaining("committed entry 3");

        assertThat(log.getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(1, 4));
    }

    @Test
    void aHeartbeatWithoutAPreviousEntryCommitsNothing() {
        Await.result(send(append(FIRST, 1, 0, 0)));

        Await.result(
                send(append(SECOND, 2, 0, -1).toBuilder().setLeaderCommit(3).build()));

        assertThat(division().getRaftLog().getLastCommittedIndex()).isEqualTo(-1);
    }

    @Test
    void repeatedEntriesLeaveALaterConfigurationInForce() {
        Await.result(send(append(FIRST, 1, 0, 4).toBuilder()
                .addEntries(configuration(1, 5, FIRST, FOLLOWER))
                .build()));

        assertThat(Await.result(send(append(FIRST, 1, 3, 4))).getMatchIndex()).isEqualTo(4);

        assertThat(division().getRaftConf().getLogEntryIndex()).isEqualTo(5);
    }

    @Test
    void anInstallNoticeOfAFormerTermLeavesTheConfigurationAlone() throws IOException {
        AppendEntriesRequestProto append = append(SECOND, 2, 0, 4).toBuilder()
                .addEntries(configuration(2, 5, SECOND, FOLLOWER))
                .build();
        Await.result(send(append));

        ((RaftServerProtocol) division())
                .installSnapshot(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(append(FIRST, 1, 0, 0).getServerRequest())
                        .setLeaderTerm(1)
                        .setNotification(InstallSnapshotRequestProto.NotificationProto.getDefaultInstance())
                        .setLastRaftConfigurationLogEntryProto(configuration(1, 7, FIRST, FOLLOWER))
                        .build());

        assertThat(division().getRaftConf().getLogEntryIndex()).isEqualTo(5);
    }

    /** The candidate has a later configuration, and may need this member for a majority. */
    @Test
    void aMemberVotesWhateverItsOwnConfigurationSays() throws IOException {
        Await.result(send(append(FIRST, 1, 0, 4).toBuilder()
                .addEntries(configuration(1, 5, FIRST))
                .build()));
        node.host().stop(GROUP).join();
        node.start(GROUP, initialMembers);

        assertThat(votes(FIRST, 2, TermIndex.valueOf(1, 6)))
                .as("outside its own configuration")
                .isTrue();
        assertThat(votes(SECOND, 3, TermIndex.valueOf(2, 7)))
                .as("for an unknown candidate")
                .isTrue();
        assertThat(votes(SECOND, 4, TermIndex.valueOf(1, 4)))
                .as("for one that was removed")
                .isFalse();

        Await.never(Duration.ofSeconds(2), () -> !division().getInfo().isAlive(), () -> "it has stood, and closed");
        assertThat(node.group(GROUP).leadership().term()).isEqualTo(3);
    }

    /**
     * The leaving member can't campaign, and without the leader the other voters of a group of four need it for a
     * majority.
     */
    @Test
    void aLeavingMemberVotesForAShorterLogThatHasTheConfigurationBefore() throws IOException {
        PeerId third = PeerId.parse("third~00000001");
        LogEntryProto four = configuration(1, 3, FIRST, SECOND, third, FOLLOWER);
        LogEntryProto.Builder joint = configuration(1, 5, FIRST, SECOND, third).toBuilder();
        joint.getConfigurationEntryBuilder()
                .addAllOldPeers(four.getConfigurationEntry().getPeersList());
        Await.result(send(append(FIRST, 1, 0, 2).toBuilder()
                .addEntries(four)
                .addEntries(entry(1, 4))
                .addEntries(joint)
                .build()));
        node.host().stop(GROUP).join();
        node.start(GROUP, initialMembers);

        assertThat(votes(SECOND, 2, TermIndex.valueOf(1, 2)))
                .as("for one that knows three voters")
                .isFalse();
        assertThat(votes(SECOND, 3, TermIndex.valueOf(1, 3))).isTrue();
    }

    /** For example, a stale copy of the voter that remains when a group of two shrinks. */
    @Test
    void aLeavingMemberDoesNotVoteForALogThatLacksACommittedEntry() throws IOException {
        LogEntryProto two = configuration(1, 3, FIRST, FOLLOWER);
        LogEntryProto.Builder joint = configuration(1, 5, FIRST).toBuilder();
        joint.getConfigurationEntryBuilder()
                .addAllOldPeers(two.getConfigurationEntry().getPeersList());
        Await.result(send(append(FIRST, 1, 0, 2).toBuilder()
                .addEntries(two)
                .addEntries(entry(1, 4))
                .addEntries(joint)
                .setLeaderCommit(4)
                .build()));

        assertThat(votes(FIRST, 2, TermIndex.valueOf(1, 3))).isFalse();
        assertThat(votes(FIRST, 3, TermIndex.valueOf(1, 4))).isTrue();
    }

    private boolean votes(PeerId candidate, long term, TermIndex lastEntry) throws IOException {
        return ((RaftServerProtocol) division())
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(append(candidate, term, 0, -1).getServerRequest())
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(lastEntry.toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /** For example, a log that had an empty open segment before a snapshot install accepts no more entries. */
    @Test
    void aMemberWhoseAppendThrowsIsOpenedAgain() throws ReflectiveOperationException {
        Await.result(send(append(FIRST, 1, 0, 4)));

        Division broken = division();
        Object cache = value(field(broken.getRaftLog().getClass(), "cache"), broken.getRaftLog());
        Method roll = cache.getClass().getDeclaredMethod("rollOpenSegment", boolean.class);
        roll.setAccessible(true);
        roll.invoke(cache, true);
        Object segment = value(field(cache.getClass(), "openSegment"), cache);
        set(field(segment.getClass(), "startIndex"), segment, 7L);

        Await.available(
                () -> Await.result(send(append(FIRST, 1, 5, 5)).exceptionally(refusal -> {
                    throw new UnavailableException(UnavailableException.Reason.NOT_HOSTED, refusal.toString());
                })),
                node.group(GROUP)::leadership);

        assertThat(division()).isNotSameAs(broken);
        assertThat(lastIndex()).isEqualTo(5);
    }

    private LogEntryProto configuration(long term, long index, PeerId... voters) {
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        for (PeerId voter : voters) {
            members.addPeers(RaftPeerProto.newBuilder()
                    .setId(ByteString.copyFromUtf8(voter.toString()))
                    .setAddress("127.0.0.1:" + silent.getLocalPort())
                    .setStartupRole(RaftPeerRole.FOLLOWER));
        }
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build();
    }

    private Division division() {
        return Objects.requireNonNull(node.host().calls().division(GROUP));
    }

    private long lastIndex() {
        Division division = node.host().calls().division(GROUP);
        return division == null ? -1 : division.getRaftLog().getNextIndex() - 1;
    }
}
