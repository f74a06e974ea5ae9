package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.proto.Pulse;
import io.tidemark.raft.ratis.proto.PulseAnswer;
import io.tidemark.raft.ratis.proto.TermAnswer;
import io.tidemark.raft.ratis.proto.TermQuestion;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.impl.PatchedDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers what another node asks over one connection: only what is meant for this very peer and a group that is open. Ratis
 * (3.3.0) would answer whatever reaches its address, so that a node which lost its disk would vote, and acknowledge entries,
 * for the peer that it was; and it would take a leader's word to install a snapshot before the division has a log, fail, and
 * answer ever after that the installation is in progress.
 */
final class RequestHandler extends FrameReader {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    /** Ratis takes that much and more of a group without waiting for its disk. */
    private static final long UNANSWERED_BYTES_MAX = 8 << 20;

    private static final int UNANSWERED_ENTRIES_MAX = 512;

    /** Of a connection's appends that haven't begun: a leader sends again and again what a hanging disk doesn't take. */
    private static final long WAITING_BYTES_MAX = 32 << 20;

    /** How long a connection may take to prove that it is a node's. */
    private static final int HANDSHAKE_SECONDS = 5;

    /** A group's entries that aren't in the log yet. */
    private static final class Appends {
        final OrderedExecutor orderedExecutor;
        long bytes;
        int entries;
        int requests;

        Appends(Executor aside) {
            orderedExecutor = new OrderedExecutor(aside);
        }

        boolean mayBlock() {
            return bytes > UNANSWERED_BYTES_MAX || entries > UNANSWERED_ENTRIES_MAX;
        }
    }

    private final FrameWriter frameWriter;
    private final LocalMembers localMembers;
    private final HandshakeListener handshakeListener;
    private final Timing timing;
    private final Map<UUID, Appends> appending = new HashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** The node at the other end, once it has spoken as a leader. */
    private ByteString sender = ByteString.EMPTY;

    RequestHandler(Channel channel, LocalMembers localMembers, TransportConfig config) {
        this(new FrameWriter(channel), localMembers, config);
    }

    private RequestHandler(FrameWriter frameWriter, LocalMembers localMembers, TransportConfig config) {
        super(new Handshake.Accepting(config.secret(), config.handshakeListener(), frameWriter::write));
        this.frameWriter = frameWriter;
        this.localMembers = localMembers;
        handshakeListener = config.handshakeListener();
        timing = config.timing();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> {
                            if (!isGreeted()) {
                                context.close();
                            }
                        },
                        HANDSHAKE_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!sender.isEmpty()) {
            EarlyElections.without(RaftPeerId.valueOf(sender), localMembers);
        }
    }

    @Override
    void frame(FrameKind kind, long number, byte[] payload) throws IOException {
        switch (kind) {
            case ENTRIES -> append(number, kind, AppendRequest.read(payload).toRequest(), payload.length);
            case APPEND ->
                append(number, kind, Frames.parse(AppendEntriesRequestProto.parser(), payload), payload.length);
            case VOTE, UNANIMOUS_VOTE -> {
                RequestVoteRequestProto vote = Frames.parse(RequestVoteRequestProto.parser(), payload);
                aside(number, vote.getServerRequest(), division -> localMembers.vote(kind, vote));
            }
            case INSTALL -> {
                InstallSnapshotRequestProto install = Frames.parse(InstallSnapshotRequestProto.parser(), payload);
                aside(number, install.getServerRequest(), division -> {
                    heard(install.getLeaderTerm(), division);
                    return division.installSnapshot(install);
                });
            }
            case STAND -> {
                StartLeaderElectionRequestProto stand = Frames.parse(StartLeaderElectionRequestProto.parser(), payload);
                aside(number, stand.getServerRequest(), division -> localMembers.stand(stand));
            }
            case PROGRESS -> {
                handshakeListener.heard(Introduction.parseFrom(payload));
                Introduction own = handshakeListener.progress().toBuilder()
                        .setClock(timing.readClock())
                        .build();
                write(number, Frames.encode(FrameKind.ANSWER, own.toByteArray()));
            }
            case PROVE -> prove(number, TermQuestion.parseFrom(payload));
            case TERMS -> terms(number, TermQuestion.parseFrom(payload));
            case PULSE -> coalescedHeartbeat(number, Pulse.parseFrom(payload));
            default -> throw new IOException("a frame of kind " + kind + " isn't a request");
        }
    }

    /** The member that a request is for; null where there is none, and the request is refused. */
    private @Nullable PatchedDivision addressee(long number, ByteString peer, Supplier<GroupId> group) {
        if (!peer.equals(localMembers.selfBytes())) {
            refuse(number, notAddressed());
            return null;
        }
        PatchedDivision division = localMembers.division(group.get());
        if (division == null) {
            refuse(number, LocalMembers.NOT_OPEN);
        }
        return division;
    }

    private void append(long number, FrameKind kind, AppendEntriesRequestProto request, int bytes) {
        RaftRpcRequestProto envelope = request.getServerRequest();
        sender = envelope.getRequestorId();
        PatchedDivision division = addressee(number, envelope.getReplyId(), () -> LocalMembers.group(envelope));
        if (division == null) {
            return;
        }
        try {
            localMembers.checkMayFollow(request);
        } catch (IOException e) {
            refuse(number, String.valueOf(e.getMessage()));
            return;
        }
        heard(request.getLeaderTerm(), division);
        Member member = Member.of(division);
        member.heardCommit(request.getLeaderCommit());
        // A heartbeat's own field stops at what this member holds.
        request.getCommitInfosList().forEach(known -> member.heardCommit(known.getCommitIndex()));
        if (request.getEntriesCount() == 0 && member.eventLoops().pass(() -> heartbeat(number, request, division))) {
            return;
        }
        inOrder(number, kind, request, bytes, division);
    }

    private static void heard(long leaderTerm, Division division) {
        if (leaderTerm >= division.getInfo().getCurrentTerm()) {
            Member.of(division).heardLeader();
        }
    }

    /** A heartbeat may overtake entries that wait for the disk. False if the member has to write down a term first. */
    private boolean heartbeat(long number, AppendEntriesRequestProto request, PatchedDivision division) {
        if (!isKnownLeader(request, division)) {
            return false;
        }
        appendNow(request, division).whenComplete((reply, thrown) -> later(() -> answer(number, reply, thrown)));
        return true;
    }

    /** Runs an append after those that came before it, and answers it once it has ended. */
    private void inOrder(
            long number, FrameKind kind, AppendEntriesRequestProto request, int bytes, PatchedDivision division) {
        UUID group = division.getMemberId().getGroupId().getUuid();
        Appends appends = appending.computeIfAbsent(group, id -> new Appends(localMembers.aside()));
        if (appends.requests > 0 && waitingBytes.get() > WAITING_BYTES_MAX) {
            refuse(number, "too much waits for the disk");
            return;
        }
        int entries = request.getEntriesCount();
        waitingBytes.addAndGet(bytes);
        appends.requests++;
        appends.bytes += bytes;
        appends.entries += entries;
        Runnable task = () -> {
            waitingBytes.addAndGet(-bytes);
            appendNow(request, division)
                    .whenComplete((reply, thrown) -> later(() -> {
                        appends.bytes -= bytes;
                        appends.entries -= entries;
                        if (--appends.requests == 0) {
                            appending.remove(group);
                        }
                        answerAppend(number, kind, division, reply, thrown);
                    }));
        };
        boolean isBegun = !appends.mayBlock()
                && Member.of(division).eventLoops().pass(() -> {
                    if (!isKnownLeader(request, division)) {
                        return false;
                    }
                    appends.orderedExecutor.run(task, false);
                    return true;
                });
        if (!isBegun) {
            appends.orderedExecutor.run(() -> LocalMembers.apartFromEventLoops(division, task), true);
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> appendNow(
            AppendEntriesRequestProto request, PatchedDivision division) {
        return LocalMembers.serve(division, () -> {
            if (request.getEntriesCount() > 0) {
                localMembers.votes().checkHasStartingState(LocalMembers.group(request.getServerRequest()));
            }
            try {
                return division.appendEntriesAsync(request);
            } catch (IOException e) {
                if (e.getCause() instanceof IllegalStateException broken
                        && division.getInfo().isAlive()) {
                    // The log would refuse each further append as well, until it is opened again.
                    division.getStateMachine().event().notifyLogFailed(broken, null);
                }
                throw e;
            }
        });
    }

    /** A member whose log has failed still answers for the entries that it has in memory: those aren't acknowledged. */
    private void answerAppend(
            long number,
            FrameKind kind,
            Division division,
            @Nullable AppendEntriesReplyProto reply,
            @Nullable Throwable thrown) {
        boolean isTaken = reply != null && reply.getResult() == AppendResult.SUCCESS;
        String refusal = reply != null && isTaken ? unwritten(division, reply.getMatchIndex()) : null;
        if (refusal != null) {
            refuse(number, refusal);
        } else if (reply != null && kind == FrameKind.ENTRIES) {
            write(number, AppendResponse.of(reply).encode());
        } else {
            answer(number, reply, thrown);
        }
    }

    /** Why the member can't vouch for its entries up to there; null where it can. */
    private @Nullable String unwritten(Division division, long index) {
        if (!localMembers
                .isOpen()
                .test(new GroupId(division.getMemberId().getGroupId().getUuid()))) {
            return LocalMembers.NOT_OPEN;
        }
        return index > division.getRaftLog().getFlushIndex()
                ? "entries up to " + index + " aren't on the disk yet"
                : null;
    }

    /** If not, the member may have to end an election or a leadership first, and to write down the term. */
    private static boolean isKnownLeader(AppendEntriesRequestProto request, Division division) {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        return !info.isLeader()
                && !info.isCandidate()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && leader != null
                && leader.toByteString().equals(request.getServerRequest().getRequestorId());
    }

    /** A vote raises the term before it is given: who is still in a leader's term has elected no later one. */
    private void terms(long number, TermQuestion question) throws IOException {
        if (!question.getPeer().equals(localMembers.self().toString())) {
            refuse(number, notAddressed());
            return;
        }
        TermAnswer.Builder answer = TermAnswer.newBuilder();
        for (var group : question.getGroupsList()) {
            answer.addTerms(localMembers.term(Frames.group(group)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    private void prove(long number, TermQuestion question) throws IOException {
        if (!question.getPeer().equals(localMembers.self().toString()) || question.getGroupsCount() != 1) {
            refuse(number, notAddressed());
            return;
        }
        localMembers.votes().proveTerm(Frames.group(question.getGroups(0))).thenAccept(term -> {
            byte[] answer = TermAnswer.newBuilder().addTerms(term).build().toByteArray();
            later(() -> write(number, Frames.encode(FrameKind.ANSWER, answer)));
        });
    }

    private void coalescedHeartbeat(long number, Pulse coalescedHeartbeat) throws IOException {
        if (!coalescedHeartbeat.getPeer().equals(localMembers.self().toString())) {
            refuse(number, notAddressed());
            return;
        }
        if (coalescedHeartbeat.getTermsCount() != coalescedHeartbeat.getGroupsCount()) {
            throw new IOException(coalescedHeartbeat.getTermsCount() + " terms of "
                    + coalescedHeartbeat.getGroupsCount() + " groups");
        }
        RaftPeerId leader = RaftPeerId.valueOf(coalescedHeartbeat.getLeader());
        sender = leader.toByteString();
        PulseAnswer.Builder answer = PulseAnswer.newBuilder();
        for (int i = 0; i < coalescedHeartbeat.getGroupsCount(); i++) {
            answer.addFollowed(localMembers.follows(
                    Frames.group(coalescedHeartbeat.getGroups(i)), leader, coalescedHeartbeat.getTerms(i)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    private void aside(
            long number,
            RaftRpcRequestProto envelope,
            CheckedFunction<PatchedDivision, MessageLite, IOException> service) {
        PatchedDivision division = addressee(number, envelope.getReplyId(), () -> LocalMembers.group(envelope));
        if (division == null) {
            return;
        }
        Runnable task =
                () -> LocalMembers.serve(division, () -> CompletableFuture.completedFuture(service.apply(division)))
                        .whenComplete((reply, thrown) -> later(() -> answer(number, reply, thrown)));
        try {
            localMembers.aside().execute(() -> LocalMembers.apartFromEventLoops(division, task));
        } catch (RejectedExecutionException e) {
            refuse(number, "the node is closing");
        }
    }

    private String notAddressed() {
        return "this is " + localMembers.self();
    }

    private void later(Runnable task) {
        try {
            frameWriter.channel().eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing, an answer isn't sent");
        }
    }

    private void answer(long number, @Nullable MessageLite reply, @Nullable Throwable thrown) {
        if (reply == null) {
            refuse(number, thrown == null ? "no answer" : String.valueOf(UnavailableException.causeOf(thrown)));
        } else {
            write(number, Frames.encode(FrameKind.ANSWER, reply));
        }
    }

    private void refuse(long number, String reason) {
        write(number, Frames.encode(FrameKind.REFUSAL, reason));
    }

    private void write(long number, ByteBuf frame) {
        frameWriter.write(Frames.number(frame, number));
    }
}
