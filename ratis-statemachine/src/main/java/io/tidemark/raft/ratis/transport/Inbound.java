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
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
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
import org.apache.ratis.server.impl.ShortcutDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers what another node asks over one connection: only what is meant for this very peer and a group that is open. Ratis
 * (3.3.0) would answer whatever reaches its address, so that a node which lost its disk would vote, and acknowledge entries,
 * for the peer that it was; and it would take a leader's word to install a snapshot before the division has a log, fail, and
 * answer ever after that the installation is in progress.
 */
final class Inbound extends FrameReader {
    private static final Logger LOG = LoggerFactory.getLogger(Inbound.class);

    /** Ratis takes that much and more of a group without waiting for its disk. */
    private static final long UNANSWERED_BYTES_MAX = 8 << 20;

    private static final int UNANSWERED_ENTRIES_MAX = 512;

    /** Of a connection's appends that haven't begun: a leader sends again and again what a hanging disk doesn't take. */
    private static final long WAITING_BYTES_MAX = 32 << 20;

    /** How long a connection may take to prove that it is a node's. */
    private static final int GREETING_SECONDS = 5;

    /** A group's entries that aren't in the log yet. */
    private static final class Appends {
        final Lane lane;
        long bytes;
        int entries;
        int requests;

        Appends(Executor aside) {
            lane = new Lane(aside);
        }

        boolean mayBlock() {
            return bytes > UNANSWERED_BYTES_MAX || entries > UNANSWERED_ENTRIES_MAX;
        }
    }

    private final Outlet outlet;
    private final Desk desk;
    private final Introductions introductions;
    private final Map<UUID, Appends> appending = new HashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** The node at the other end, once it has spoken as a leader. */
    private ByteString sender = ByteString.EMPTY;

    Inbound(Channel channel, Desk desk, TransportConfig config) {
        this(new Outlet(channel), desk, config);
    }

    private Inbound(Outlet outlet, Desk desk, TransportConfig config) {
        super(new Greeting.Accepting(config.secret(), config.introductions(), outlet::write));
        this.outlet = outlet;
        this.desk = desk;
        introductions = config.introductions();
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
                        GREETING_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!sender.isEmpty()) {
            EarlyElections.without(RaftPeerId.valueOf(sender), desk);
        }
    }

    @Override
    void frame(FrameKind kind, long number, byte[] payload) throws IOException {
        switch (kind) {
            case ENTRIES -> entries(number, Entries.read(payload), payload.length);
            case APPEND -> append(number, Frames.parse(AppendEntriesRequestProto.parser(), payload), payload.length);
            case VOTE, UNANIMOUS_VOTE -> {
                RequestVoteRequestProto vote = Frames.parse(RequestVoteRequestProto.parser(), payload);
                aside(number, vote.getServerRequest(), () -> desk.vote(kind, vote));
            }
            case INSTALL -> {
                InstallSnapshotRequestProto install = Frames.parse(InstallSnapshotRequestProto.parser(), payload);
                aside(number, install.getServerRequest(), () -> desk.server().installSnapshot(install));
            }
            case STAND -> {
                StartLeaderElectionRequestProto stand = Frames.parse(StartLeaderElectionRequestProto.parser(), payload);
                aside(number, stand.getServerRequest(), () -> desk.stand(stand));
            }
            case PROGRESS -> {
                introductions.heard(Introduction.parseFrom(payload));
                write(
                        number,
                        Frames.encode(FrameKind.ANSWER, introductions.progress().toByteArray()));
            }
            case TERMS -> terms(number, TermQuestion.parseFrom(payload));
            case PULSE -> pulse(number, Pulse.parseFrom(payload));
            default -> throw new IOException("a frame of kind " + kind + " isn't a request");
        }
    }

    /** The member that a request is for; null where there is none, and the request is refused. */
    private @Nullable ShortcutDivision addressee(long number, ByteString peer, Supplier<GroupId> group) {
        if (!peer.equals(desk.selfBytes())) {
            refuse(number, notAddressed());
            return null;
        }
        ShortcutDivision division = desk.division(group.get());
        if (division == null) {
            refuse(number, Desk.NOT_OPEN);
        }
        return division;
    }

    private void entries(long number, Entries entries, int bytes) {
        ShortcutDivision division = addressee(number, entries.follower(), () -> new GroupId(entries.group()));
        if (division == null) {
            return;
        }
        division.heardCommit(entries.commitIndex());
        sender = entries.leader();
        inOrder(
                number,
                division,
                entries.entries().size(),
                bytes,
                () -> isKnownLeader(entries.term(), entries.leader(), division),
                () -> Desk.serve(division, () -> append(entries, division))
                        .handle((answer, thrown) -> () -> answerEntries(number, entries, division, answer, thrown)));
    }

    /** Most entries continue the log, and that's all; Ratis looks at the others. */
    private CompletableFuture<FollowerAnswer> append(Entries entries, ShortcutDivision division) {
        CompletableFuture<Long> written =
                division.follow(entries.leaderId(), entries.term(), entries.previous(), entries.entries());
        if (written != null) {
            return written.thenApply(index -> FollowerAnswer.taken(
                    entries.term(), index, division.getRaftLog().getLastCommittedIndex()));
        }
        return appendInOrder(entries.toRequest(), division).thenApply(FollowerAnswer::of);
    }

    private void answerEntries(
            long number,
            Entries entries,
            ShortcutDivision division,
            @Nullable FollowerAnswer answer,
            @Nullable Throwable thrown) {
        if (answer == null) {
            answer(number, null, thrown);
            return;
        }
        boolean isTaken = answer.result() == AppendResult.SUCCESS;
        String refusal = isTaken ? unwritten(division, answer.matchIndex()) : null;
        if (refusal != null) {
            refuse(number, refusal);
            return;
        }
        write(number, answer.encode());
        if (isTaken) {
            division.committed(Math.min(entries.commitIndex(), answer.matchIndex()), entries.term());
        }
    }

    private void append(long number, AppendEntriesRequestProto request, int bytes) {
        RaftRpcRequestProto envelope = request.getServerRequest();
        sender = envelope.getRequestorId();
        ShortcutDivision division = addressee(number, envelope.getReplyId(), () -> Desk.group(envelope));
        if (division == null) {
            return;
        }
        division.heardCommit(request.getLeaderCommit());
        if (request.getEntriesCount() == 0
                && division.eventLoops()
                        .pass(() -> isKnownLeader(request, division) && heartbeat(number, request, division))) {
            return;
        }
        inOrder(
                number,
                division,
                request.getEntriesCount(),
                bytes,
                () -> isKnownLeader(request, division),
                () -> Desk.serve(division, () -> appendInOrder(request, division))
                        .handle((reply, thrown) -> () -> answerAppend(number, division, reply, thrown)));
    }

    /**
     * Runs an append behind those that came before, and answers it once it has ended.
     *
     * @param append completes with how it is answered, on the event loop
     */
    private void inOrder(
            long number,
            ShortcutDivision division,
            int entries,
            int bytes,
            BooleanSupplier isKnownLeader,
            Supplier<CompletableFuture<Runnable>> append) {
        UUID group = division.getMemberId().getGroupId().getUuid();
        Appends appends = appending.computeIfAbsent(group, id -> new Appends(desk.aside()));
        if (appends.requests > 0 && waitingBytes.get() > WAITING_BYTES_MAX) {
            refuse(number, "too much waits for the disk");
            return;
        }
        waitingBytes.addAndGet(bytes);
        appends.requests++;
        appends.bytes += bytes;
        appends.entries += entries;
        Runnable task = () -> {
            waitingBytes.addAndGet(-bytes);
            append.get()
                    .thenAccept(answer -> later(() -> {
                        appends.bytes -= bytes;
                        appends.entries -= entries;
                        if (--appends.requests == 0) {
                            appending.remove(group);
                        }
                        answer.run();
                    }));
        };
        boolean isBegun = division.eventLoops().pass(() -> {
            if (!isKnownLeader.getAsBoolean()) {
                return false;
            }
            appends.lane.run(task, appends.mayBlock());
            return true;
        });
        if (!isBegun) {
            appends.lane.run(
                    isKnownLeader.getAsBoolean() ? task : () -> Desk.apartFromEventLoops(division, task), true);
        }
    }

    /**
     * A heartbeat may overtake entries that wait for the disk. False where it isn't of the leader that the member follows: it
     * may have to end an election first, for which nothing waits here.
     */
    private boolean heartbeat(long number, AppendEntriesRequestProto request, ShortcutDivision division) {
        CompletableFuture<AppendEntriesReplyProto> replied;
        synchronized (division) { // Ratis' own monitor: what it is doesn't change meanwhile.
            if (!isKnownLeader(request, division)) {
                return false;
            }
            replied = Desk.serve(division, () -> appendNow(request));
        }
        replied.whenComplete((reply, thrown) -> later(() -> answer(number, reply, thrown)));
        return true;
    }

    /**
     * Ratis (3.3.0) takes entries that it holds already for appended, also those that aren't on the disk yet: a leader that
     * sends them twice would count them too early. And a member whose log has failed still answers for what it remembers.
     */
    private void answerAppend(
            long number, Division division, @Nullable AppendEntriesReplyProto reply, @Nullable Throwable thrown) {
        if (reply == null || reply.getResult() != AppendResult.SUCCESS) {
            answer(number, reply, thrown);
        } else {
            String refusal = unwritten(division, reply.getMatchIndex());
            if (refusal != null) {
                refuse(number, refusal);
            } else {
                answer(number, reply, thrown);
            }
        }
    }

    /** Why the member can't vouch for its entries up to there; null where it can. */
    private @Nullable String unwritten(Division division, long index) {
        if (!desk.isOpen().test(new GroupId(division.getMemberId().getGroupId().getUuid()))) {
            return Desk.NOT_OPEN;
        }
        return index > division.getRaftLog().getFlushIndex()
                ? "entries up to " + index + " aren't on the disk yet"
                : null;
    }

    private CompletableFuture<AppendEntriesReplyProto> appendInOrder(
            AppendEntriesRequestProto request, Division division) {
        boolean isNew = request.getEntriesCount() == 0
                || request.getEntries(0).getIndex() >= division.getRaftLog().getNextIndex();
        CompletableFuture<AppendEntriesReplyProto> appended = isNew
                ? appendNow(request)
                : desk.order()
                        .run(request.getServerRequest().getRaftGroupId().getId(), division, () -> appendNow(request));
        return request.getEntriesCount() == 0
                ? appended
                : appended.thenApplyAsync(reply -> vouched(reply, request.getLeaderTerm(), division), desk.aside());
    }

    private static AppendEntriesReplyProto vouched(AppendEntriesReplyProto reply, long term, Division division) {
        if (reply.getResult() == AppendResult.SUCCESS && !((ShortcutDivision) division).isInTerm(term)) {
            throw new IllegalStateException("another term has begun since " + term);
        }
        return reply;
    }

    private CompletableFuture<AppendEntriesReplyProto> appendNow(AppendEntriesRequestProto request) {
        try {
            return desk.server().appendEntriesAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** If not, the member may have to end an election or a leadership first, and to write down the term. */
    private static boolean isKnownLeader(AppendEntriesRequestProto request, Division division) {
        return isKnownLeader(request.getLeaderTerm(), request.getServerRequest().getRequestorId(), division);
    }

    private static boolean isKnownLeader(long term, ByteString sender, Division division) {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        return !info.isLeader()
                && !info.isCandidate()
                && info.getCurrentTerm() == term
                && leader != null
                && leader.toByteString().equals(sender);
    }

    /** A vote raises the term before it is given: who is still in a leader's term has elected no later one. */
    private void terms(long number, TermQuestion question) throws IOException {
        if (!question.getPeer().equals(desk.self().toString())) {
            refuse(number, notAddressed());
            return;
        }
        TermAnswer.Builder answer = TermAnswer.newBuilder();
        for (var group : question.getGroupsList()) {
            answer.addTerms(desk.term(Frames.group(group)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    private void pulse(long number, Pulse pulse) throws IOException {
        if (!pulse.getPeer().equals(desk.self().toString())) {
            refuse(number, notAddressed());
            return;
        }
        if (pulse.getTermsCount() != pulse.getGroupsCount()) {
            throw new IOException(pulse.getTermsCount() + " terms of " + pulse.getGroupsCount() + " groups");
        }
        RaftPeerId leader = RaftPeerId.valueOf(pulse.getLeader());
        sender = leader.toByteString();
        PulseAnswer.Builder answer = PulseAnswer.newBuilder();
        for (int i = 0; i < pulse.getGroupsCount(); i++) {
            answer.addFollowed(desk.follows(Frames.group(pulse.getGroups(i)), leader, pulse.getTerms(i)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    private void aside(long number, RaftRpcRequestProto envelope, Callable<MessageLite> service) {
        ShortcutDivision division = addressee(number, envelope.getReplyId(), () -> Desk.group(envelope));
        if (division == null) {
            return;
        }
        Runnable task = () -> Desk.serve(division, () -> CompletableFuture.completedFuture(service.call()))
                .whenComplete((reply, thrown) -> later(() -> answer(number, reply, thrown)));
        try {
            desk.aside().execute(() -> Desk.apartFromEventLoops(division, task));
        } catch (RejectedExecutionException e) {
            refuse(number, "the node is closing");
        }
    }

    private String notAddressed() {
        return "this is " + desk.self();
    }

    private void later(Runnable task) {
        try {
            outlet.channel().eventLoop().execute(task);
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
        outlet.write(Frames.number(frame, number));
    }
}
