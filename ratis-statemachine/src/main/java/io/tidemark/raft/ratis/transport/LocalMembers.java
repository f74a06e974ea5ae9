package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.runtime.MemoryErrors;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PatchedDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * This node's members, as all connections from other nodes reach them. Any thread.
 *
 * @param isOpen whether requests reach a group's member here
 * @param aside for what may block
 * @param votes makes a vote durable before it is given
 */
record LocalMembers(
        PeerId self,
        ByteString selfBytes,
        RaftServer server,
        Predicate<GroupId> isOpen,
        Executor aside,
        VoteStore votes) {
    static final String NOT_OPEN = "the group isn't open here";

    static GroupId group(RaftRpcRequestProto envelope) {
        return new GroupId(
                RaftGroupId.valueOf(envelope.getRaftGroupId().getId()).getUuid());
    }

    /** Null where the group isn't open, or has just been closed. */
    @Nullable
    PatchedDivision division(GroupId group) {
        try {
            return isOpen.test(group) ? (PatchedDivision) server.getDivision(RaftGroupId.valueOf(group.value())) : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Begins a request, unless the member is closing. Whatever goes wrong fails the result. */
    static <T> CompletableFuture<T> serve(PatchedDivision division, Callable<CompletableFuture<T>> request) {
        Gate requests = Member.of(division).requests();
        if (!division.getInfo().isAlive() || !requests.enter()) {
            return CompletableFuture.failedFuture(new IOException(NOT_OPEN));
        }
        try {
            return request.call();
        } catch (Exception | Error e) {
            MemoryErrors.report(e);
            return CompletableFuture.failedFuture(e);
        } finally {
            requests.leave();
        }
    }

    /** Runs what may make the member sync a term or a vote. Blocks. */
    static void apartFromEventLoops(RaftServer.Division division, Runnable task) {
        Member.of(division).eventLoops().shut();
        try {
            task.run();
        } finally {
            Member.of(division).eventLoops().open();
        }
    }

    /** See {@link VoteStore#checkMayFollow}. */
    void checkMayFollow(AppendEntriesRequestProto request) throws IOException {
        GroupId group = group(request.getServerRequest());
        votes.checkMayFollow(
                group,
                request.getLeaderTerm(),
                () -> ((Transport) server.getServerRpc())
                        .askForProof(
                                RaftPeerId.valueOf(request.getServerRequest().getRequestorId()), group));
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
        votes.checkHasStartingState(group);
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

    /** The member's term; -1 if the group isn't open, or the member may have forgotten a later one. */
    long term(GroupId group) {
        PatchedDivision division = division(group);
        long term = division == null ? -1 : division.getInfo().getCurrentTerm();
        return votes.vouchesFor(group, term) ? term : -1;
    }

    /** Puts off the election of a member that follows this leader in this term; another one's leader has to say more. */
    boolean follows(GroupId group, RaftPeerId leader, long term) {
        PatchedDivision division = division(group);
        if (division == null) {
            return false;
        }
        DivisionInfo info = division.getInfo();
        boolean follows = (info.isFollower() || info.isListener())
                && info.getCurrentTerm() == term
                && leader.equals(info.getLeaderId());
        if (follows) {
            division.heardLeader();
            Member.of(division).heardLeader();
        }
        return follows;
    }
}
