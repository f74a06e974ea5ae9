package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.MemoryErrors;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ShortcutDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * This node's members, as all connections from other nodes reach them. Any thread.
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
        AppendOrder order) {
    static final String NOT_OPEN = "the group isn't open here";

    static GroupId group(RaftRpcRequestProto envelope) {
        return new GroupId(
                RaftGroupId.valueOf(envelope.getRaftGroupId().getId()).getUuid());
    }

    /** Null where the group isn't open, or has just been closed. */
    @Nullable
    ShortcutDivision division(GroupId group) {
        try {
            return isOpen.test(group)
                    ? (ShortcutDivision) server.getDivision(RaftGroupId.valueOf(group.value()))
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Begins a request, unless the member is closing. Whatever goes wrong fails the result. */
    static <T> CompletableFuture<T> serve(ShortcutDivision division, Callable<CompletableFuture<T>> request) {
        if (!division.requests().enter()) {
            return CompletableFuture.failedFuture(new IOException(NOT_OPEN));
        }
        try {
            return request.call();
        } catch (Exception | Error e) {
            MemoryErrors.report(e);
            return CompletableFuture.failedFuture(e);
        } finally {
            division.requests().leave();
        }
    }

    /** Runs what may make the member sync a term or a vote. Blocks. */
    static void apartFromEventLoops(ShortcutDivision division, Runnable task) {
        division.eventLoops().shut();
        try {
            task.run();
        } finally {
            division.eventLoops().open();
        }
    }

    /** Blocks. */
    StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request) throws IOException {
        if (!votes.mayTakeOver()) {
            throw new IOException("the disk of " + self + " is full, too");
        }
        votes.checkMayStand(group(request.getServerRequest()));
        return server.startLeaderElection(request);
    }

    /** Blocks. */
    RequestVoteReplyProto vote(FrameKind kind, RequestVoteRequestProto request) throws IOException {
        GroupId group = group(request.getServerRequest());
        if (kind != FrameKind.UNANIMOUS_VOTE) {
            votes.checkMayVote(group);
        }
        RequestVoteReplyProto reply = server.requestVote(request);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            votes.keep(group);
        }
        return counted(reply);
    }

    /**
     * A candidate of Ratis (3.3.0) ignores a vote that names an empty log, for fear of a wiped disk. Here such a disk makes
     * another peer, and a member that has lost its log doesn't start: this one is a founder that no leader has reached yet.
     */
    private static RequestVoteReplyProto counted(RequestVoteReplyProto vote) {
        return vote.toBuilder().clearLastEntry().build();
    }

    /** The member's term; -1 where the group isn't open. */
    long term(GroupId group) {
        ShortcutDivision division = division(group);
        return division == null ? -1 : division.getInfo().getCurrentTerm();
    }

    /** Puts off the election of a member that follows this leader in this term; another one's leader has to say more. */
    boolean follows(GroupId group, RaftPeerId leader, long term) {
        ShortcutDivision division = division(group);
        if (division == null) {
            return false;
        }
        DivisionInfo info = division.getInfo();
        boolean follows = (info.isFollower() || info.isListener())
                && info.getCurrentTerm() == term
                && leader.equals(info.getLeaderId());
        if (follows) {
            division.heardLeader();
        }
        return follows;
    }
}
