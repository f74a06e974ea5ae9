package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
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

    /** How long a connection may take to prove that it is a node's. */
    private static final int GREETING_SECONDS = 5;

    private static final String NOT_OPEN = "the group isn't open here";

    /**
     * Whom a node serves.
     *
     * @param isOpen whether requests reach a group's member here
     * @param aside for what may block
     * @param votes makes a vote durable before it is given
     * @param order of the appends to each group, over all connections
     */
    record Desk(
            PeerId self,
            ByteString selfBytes,
            RaftServer server,
            Predicate<GroupId> isOpen,
            Executor aside,
            VoteKeeper votes,
            AppendOrder order) {}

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
    private final Map<UUID, Appends> appending = new HashMap<>();

    /** The node at the other end, once it has spoken as a leader. */
    private ByteString sender = ByteString.EMPTY;

    Inbound(Channel channel, Desk desk, TransportConfig config) {
        this(new Outlet(channel), desk, config);
    }

    private Inbound(Outlet outlet, Desk desk, TransportConfig config) {
        super(new Greeting.Accepting(config.secret(), config.introductions(), outlet::write));
        this.outlet = outlet;
        this.desk = desk;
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
            case VOTE -> {
                RequestVoteRequestProto vote = Frames.parse(RequestVoteRequestProto.parser(), payload);
                aside(number, vote.getServerRequest(), () -> vote(vote));
            }
            case INSTALL -> {
                InstallSnapshotRequestProto install = Frames.parse(InstallSnapshotRequestProto.parser(), payload);
                aside(number, install.getServerRequest(), () -> desk.server().installSnapshot(install));
            }
            case STAND -> {
                StartLeaderElectionRequestProto stand = Frames.parse(StartLeaderElectionRequestProto.parser(), payload);
                aside(number, stand.getServerRequest(), () -> stand(stand));
            }
            case TERMS -> terms(number, TermQuestion.parseFrom(payload));
            case PULSE -> pulse(number, Pulse.parseFrom(payload));
            default -> throw new IOException("a frame of kind " + kind + " isn't a request");
        }
    }

    private StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request) throws IOException {
        if (!desk.votes().mayTakeOver()) {
            throw new IOException("the disk of " + desk.self() + " is full, too");
        }
        desk.votes().checkMayVote(group(request.getServerRequest()));
        return desk.server().startLeaderElection(request);
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        desk.votes().checkMayVote(group(request.getServerRequest()));
        RequestVoteReplyProto reply = desk.server().requestVote(request);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            desk.votes().keep(group(request.getServerRequest()));
        }
        return reply;
    }

    private void entries(long number, Entries entries, int bytes) {
        if (!entries.follower().equals(desk.selfBytes())) {
            refuse(number, notAddressed());
            return;
        }
        ShortcutDivision division = desk.isOpen().test(new GroupId(entries.group()))
                ? (ShortcutDivision) division(RaftGroupId.valueOf(entries.group()))
                : null;
        if (division == null) {
            refuse(number, NOT_OPEN);
            return;
        }
        division.heardCommit(entries.commitIndex());
        sender = entries.leader();
        boolean isKnownLeader = isKnownLeader(entries.term(), entries.leader(), division);
        inOrder(
                entries.group(),
                entries.entries().size(),
                bytes,
                isKnownLeader,
                () -> AppendOrder.begin(() -> append(entries, division))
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
        String refusal = refusal(envelope);
        if (refusal != null) {
            refuse(number, refusal);
            return;
        }
        Division division =
                division(RaftGroupId.valueOf(envelope.getRaftGroupId().getId()));
        if (division == null) {
            refuse(number, NOT_OPEN);
            return;
        }
        ((ShortcutDivision) division).heardCommit(request.getLeaderCommit());
        // A vote is synced inside the monitor that a heartbeat takes; the member knows no leader by then.
        if (request.getEntriesCount() == 0
                && isKnownLeader(request, division)
                && heartbeat(number, request, division)) {
            return;
        }
        UUID group = division.getMemberId().getGroupId().getUuid();
        inOrder(
                group,
                request.getEntriesCount(),
                bytes,
                isKnownLeader(request, division),
                () -> AppendOrder.begin(() -> appendInOrder(request, division))
                        .handle((reply, thrown) -> () -> answerAppend(number, division, reply, thrown)));
    }

    /**
     * Runs an append behind those that came before, and answers it once it has ended.
     *
     * @param append completes with how it is answered, on the event loop
     */
    private void inOrder(
            UUID group, int entries, int bytes, boolean isKnownLeader, Supplier<CompletableFuture<Runnable>> append) {
        Appends appends = appending.computeIfAbsent(group, id -> new Appends(desk.aside()));
        appends.requests++;
        appends.bytes += bytes;
        appends.entries += entries;
        appends.lane.run(
                () -> append.get()
                        .thenAccept(answer -> later(() -> {
                            appends.bytes -= bytes;
                            appends.entries -= entries;
                            if (--appends.requests == 0) {
                                appending.remove(group);
                            }
                            answer.run();
                        })),
                appends.mayBlock() || !isKnownLeader);
    }

    /**
     * A heartbeat may overtake entries that wait for the disk. False where it isn't of the leader that the member follows: it
     * may have to end an election first, for which nothing waits here.
     */
    private boolean heartbeat(long number, AppendEntriesRequestProto request, Division division) {
        CompletableFuture<AppendEntriesReplyProto> replied;
        synchronized (division) { // Ratis' own monitor: what it is doesn't change meanwhile.
            if (!isKnownLeader(request, division)) {
                return false;
            }
            replied = appendNow(request);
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
            return NOT_OPEN;
        }
        return index > division.getRaftLog().getFlushIndex()
                ? "entries up to " + index + " aren't on the disk yet"
                : null;
    }

    /** Null where the group has just been closed. */
    private @Nullable Division division(RaftGroupId group) {
        try {
            return desk.server().getDivision(group);
        } catch (IOException e) {
            return null;
        }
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
            answer.addTerms(term(Frames.group(group)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    private long term(GroupId group) {
        Division division = openDivision(group);
        return division == null ? -1 : division.getInfo().getCurrentTerm();
    }

    private @Nullable Division openDivision(GroupId group) {
        return desk.isOpen().test(group) ? division(RaftGroupId.valueOf(group.value())) : null;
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
            answer.addFollowed(follows(Frames.group(pulse.getGroups(i)), leader, pulse.getTerms(i)));
        }
        write(number, Frames.encode(FrameKind.ANSWER, answer.build().toByteArray()));
    }

    /** Puts off the election of a member that follows this leader in this term; another one's leader has to say more. */
    private boolean follows(GroupId group, RaftPeerId leader, long term) {
        Division division = openDivision(group);
        if (division == null) {
            return false;
        }
        DivisionInfo info = division.getInfo();
        boolean follows = (info.isFollower() || info.isListener())
                && info.getCurrentTerm() == term
                && leader.equals(info.getLeaderId());
        if (follows) {
            ((ShortcutDivision) division).heardLeader();
        }
        return follows;
    }

    private void aside(long number, RaftRpcRequestProto envelope, Callable<? extends MessageLite> service) {
        String refusal = refusal(envelope);
        if (refusal != null) {
            refuse(number, refusal);
            return;
        }
        try {
            desk.aside().execute(() -> {
                try {
                    MessageLite reply = service.call();
                    later(() -> answer(number, reply, null));
                } catch (Throwable e) {
                    later(() -> answer(number, null, e));
                }
            });
        } catch (RejectedExecutionException e) {
            refuse(number, "the node is closing");
        }
    }

    private @Nullable String refusal(RaftRpcRequestProto envelope) {
        if (!envelope.getReplyId().equals(desk.selfBytes())) {
            return notAddressed();
        }
        return desk.isOpen().test(group(envelope)) ? null : NOT_OPEN;
    }

    static GroupId group(RaftRpcRequestProto envelope) {
        return new GroupId(
                RaftGroupId.valueOf(envelope.getRaftGroupId().getId()).getUuid());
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
