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
 * The access to this node's members that all inbound connections share. Thread-safe.
 *
 * @param isOpen whether a group's local member accepts requests
 * @param blockingExecutor the executor for blocking work
 * @param votes makes a vote durable before it is granted
 */
record LocalMembers(
        PeerId self,
        ByteString selfBytes,
        RaftServer server,
        Predicate<GroupId> isOpen,
        Executor blockingExecutor,
        VoteStore votes) {
    static final String NOT_OPEN = "the group isn't open here";

    static GroupId group(RaftRpcRequestProto envelope) {
        return new GroupId(
                RaftGroupId.valueOf(envelope.getRaftGroupId().getId()).getUuid());
    }

    /** Null if the group isn't open or has just been closed. */
    @Nullable
    PatchedDivision division(GroupId group) {
        try {
            return isOpen.test(group) ? (PatchedDivision) server.getDivision(RaftGroupId.valueOf(group.value())) : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Starts a request, unless the member is closing. Any error fails the returned future. */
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

    /** Runs a task that may make the member sync a term or a vote, while keeping event loops out. Blocks. */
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
    StartLeaderElectionReplyProto campaign(StartLeaderElectionRequestProto request) throws IOException {
        if (!votes.mayTakeOver()) {
            throw new IOException("the disk of " + self + " is full, too");
        }
        votes.checkMayCampaign(group(request.getServerRequest()));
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
            votes.syncTermAndVote(group);
        }
        return counted(reply);
    }

    /**
     * A Ratis 3.3.0 candidate ignores a vote that reports an empty log, to guard against a wiped disk. In Tidemark a
     * wiped disk yields a new peer id, and a member that has lost its log doesn't start. The voter is therefore an
     * initial member that no leader has reached yet, and its vote must count.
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

    /**
     * Handles a coalesced heartbeat: resets the election timer if the member follows this leader in this term.
     * Otherwise returns false, and the leader must send a full heartbeat.
     */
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
            division.onLeaderContact();
            Member.of(division).onLeaderContact();
        }
        return follows;
    }
}
