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
 * Handles another node's requests on one inbound connection. Only requests that are addressed to this exact peer id and
 * to an open group are served, which avoids two problems of Ratis 3.3.0. First, Ratis answers every request that
 * reaches its address, so a node that lost its disk would vote and acknowledge entries under its former identity.
 * Second, Ratis accepts a snapshot install request before the division has a log, fails, and from then on always
 * answers that the install is in progress.
 */
final class RequestHandler extends FrameReader {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    /** Ratis accepts at least this much per group without blocking on the disk. */
    private static final long UNANSWERED_BYTES_MAX = 8 << 20;

    private static final int UNANSWERED_ENTRIES_MAX = 512;

    /**
     * The limit on a connection's queued appends. A leader keeps resending the entries that a stalled disk doesn't
     * accept.
     */
    private static final long WAITING_BYTES_MAX = 32 << 20;

    /** The time within which a connection must complete the handshake. */
    private static final int HANDSHAKE_SECONDS = 5;

    /** A group's entries that aren't in the log yet. */
    private static final class Appends {
        final OrderedExecutor orderedExecutor;
        long bytes;
        int entries;
        int requests;

        Appends(Executor blockingExecutor) {
            orderedExecutor = new OrderedExecutor(blockingExecutor);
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

    /** The peer id of the other node, once it has sent a request as a leader. */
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
                blockingExecutor(number, vote.getServerRequest(), division -> localMembers.vote(kind, vote));
            }
            case INSTALL -> {
                InstallSnapshotRequestProto install = Frames.parse(InstallSnapshotRequestProto.parser(), payload);
                blockingExecutor(number, install.getServerRequest(), division -> {
                    heard(install.getLeaderTerm(), division);
                    return division.installSnapshot(install);
                });
            }
            case START_ELECTION -> {
                StartLeaderElectionRequestProto campaign =
                        Frames.parse(StartLeaderElectionRequestProto.parser(), payload);
                blockingExecutor(number, campaign.getServerRequest(), division -> localMembers.campaign(campaign));
            }
            case PROGRESS -> {
                handshakeListener.heard(Introduction.parseFrom(payload));
                Introduction own = handshakeListener.progress().toBuilder()
                        .setClock(timing.readClock())
                        .build();
                write(number, Frames.encode(FrameKind.ANSWER, own.toByteArray()));
            }
            case PROVE -> prove(number, TermQuestion.parseFrom(payload));
            case TERM_QUERY -> terms(number, TermQuestion.parseFrom(payload));
            case COALESCED_HEARTBEAT -> coalescedHeartbeat(number, Pulse.parseFrom(payload));
            default -> throw new IOException("a frame of kind " + kind + " isn't a request");
        }
    }

    /** The division that a request is addressed to. If there is none, refuses the request and returns null. */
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
        // A heartbeat's own commit index is capped at the entries that this member has.
        request.getCommitInfosList().forEach(known -> member.heardCommit(known.getCommitIndex()));
        if (request.getEntriesCount() == 0 && member.eventLoops().pass(() -> heartbeat(number, request, division))) {
            return;
        }
        inOrder(number, kind, request, bytes, division);
    }

    private static void heard(long leaderTerm, Division division) {
        if (leaderTerm >= division.getInfo().getCurrentTerm()) {
            Member.of(division).onLeaderContact();
        }
    }

    /**
     * Handles a heartbeat immediately; it may overtake entries that are waiting for the disk. Returns false if the
     * member must first persist a term.
     */
    private boolean heartbeat(long number, AppendEntriesRequestProto request, PatchedDivision division) {
        if (!isKnownLeader(request, division)) {
            return false;
        }
        appendNow(request, division).whenComplete((reply, thrown) -> later(() -> answer(number, reply, thrown)));
        return true;
    }

    /** Runs an append after all earlier ones, and responds when it completes. */
    private void inOrder(
            long number, FrameKind kind, AppendEntriesRequestProto request, int bytes, PatchedDivision division) {
        UUID group = division.getMemberId().getGroupId().getUuid();
        Appends appends = appending.computeIfAbsent(group, id -> new Appends(localMembers.blockingExecutor()));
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
                    // The log would reject every further append too, until it is reopened.
                    division.getStateMachine().event().notifyLogFailed(broken, null);
                }
                throw e;
            }
        });
    }

    /**
     * A member whose log has failed still reports success for entries that it has in memory; those must not be
     * acknowledged.
     */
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

    /** The reason why the member can't acknowledge its entries up to the index; null if it can. */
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

    /**
     * Whether the request is from the member's known leader and term. If not, the member may first have to abandon an
     * election or step down, and persist the term.
     */
    private static boolean isKnownLeader(AppendEntriesRequestProto request, Division division) {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        return !info.isLeader()
                && !info.isCandidate()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && leader != null
                && leader.toByteString().equals(request.getServerRequest().getRequestorId());
    }

    /**
     * Reports this node's terms. A member raises its term before it votes, so one that is still in a leader's term
     * hasn't elected a later leader.
     */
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

    private void blockingExecutor(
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
            localMembers.blockingExecutor().execute(() -> LocalMembers.apartFromEventLoops(division, task));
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

    /** A fenced leader gets no answer, so that it can't commit an entry that a recovery hasn't seen. */
    private void write(long number, ByteBuf frame) {
        if (isFenced()) {
            frame.release();
        } else {
            frameWriter.write(Frames.number(frame, number));
        }
    }
}
