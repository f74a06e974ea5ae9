package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.impl.PatchedServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node asks of its Ratis server, and through it of other nodes' members, in our own words. Any thread. */
public final class RatisCalls {
    private static final Logger LOG = LoggerFactory.getLogger(RatisCalls.class);
    private static final long TRANSFER_TIMEOUT_MILLIS = 10_000;

    private final RaftServer server;
    private final PatchedServer patched;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    /** @param electionMillis see {@link PatchedServer} */
    public RatisCalls(RaftServer server, LongSupplier electionMillis) {
        this.server = server;
        patched = new PatchedServer(server, electionMillis);
    }

    private long nextCallId() {
        return callIds.incrementAndGet();
    }

    public Transport transport() {
        return (Transport) server.getServerRpc();
    }

    /** Null where none is open. */
    public @Nullable Division division(GroupId id) {
        try {
            return server.getDivision(raftId(id));
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    public void add(GroupId id, StateMachine machine, List<Peer> members) throws IOException {
        RaftGroup group = RaftGroup.valueOf(
                raftId(id), members.stream().map(RatisCalls::raftPeer).toList());
        patched.open(group, machine);
    }

    /** Appends an entry on the leader, on the caller's thread. Completes once it is applied there; null or why it wasn't. */
    public CompletableFuture<@Nullable Throwable> append(Division division, Message entry) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(nextCallId())
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(entry)
                .build();
        try {
            // The server's own method would hand the request to another thread, and wait for that.
            return ((RaftClientAsynchronousProtocol) division)
                    .submitClientRequestAsync(request)
                    .handle((reply, thrown) -> thrown != null ? thrown : reply.getException());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.completedFuture(e);
        }
    }

    /** Closes a division and keeps its files. */
    public void remove(GroupId id) throws IOException {
        check(server.groupManagement(
                GroupManagementRequest.newRemove(clientId, server.getId(), nextCallId(), raftId(id), false, false)));
    }

    /** Whether the group is open here, and nobody is known to lead it. */
    boolean lacksLeader(GroupId id) {
        Division division = division(id);
        return division != null && division.getInfo().getLeaderId() == null;
    }

    /** Has this node's member stand for election now. */
    public void stand(GroupId id) throws IOException {
        Division division = server.getDivision(raftId(id));
        var last = division.getRaftLog().getLastEntryTermIndex();
        server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(request(id, server.getId(), server.getId()))
                .setLeaderLastEntry(
                        last == null
                                ? TermIndexProto.newBuilder()
                                        .setTerm(division.getInfo().getCurrentTerm())
                                        .build()
                                : last.toProto())
                .build());
    }

    /** Tells another member to stand for election now. Waits for its answer: whether it does. */
    public boolean letStand(GroupId id, PeerId peer, TermIndex lastEntry) {
        try {
            server.getServerRpc()
                    .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(request(id, server.getId(), RaftPeerId.valueOf(peer.toString())))
                            .setLeaderLastEntry(lastEntry.toProto())
                            .build());
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} refused the leadership transfer group={} cause={}", peer, id, e.toString());
            return false;
        }
    }

    /** Asks another node's member a question that changes nothing: would it vote for this one? */
    public boolean hasOpened(GroupId id, PeerId other) {
        try {
            server.getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(request(id, server.getId(), RaftPeerId.valueOf(other.toString())))
                            .setPreVote(true)
                            .build());
            return true;
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    /**
     * Ratis' leader sends heartbeats, and with them its commit index, when it is asked for a read index: to all where it needs
     * their confirmation, and anyhow to who asks. No disk is touched.
     *
     * @param asking who gets one for certain
     */
    public void askForHeartbeat(GroupId id, RaftPeerId asking) {
        RaftClientRequest read = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(raftId(id))
                .setCallId(nextCallId())
                .setType(RaftClientRequest.readRequestType())
                .build();
        try {
            server.readIndexAsync(ReadIndexRequestProto.newBuilder()
                            .setServerRequest(request(id, asking, server.getId()))
                            .setClientRequest(ClientProtoUtils.toRaftClientRequestProto(read))
                            .build())
                    .whenComplete((reply, thrown) -> {
                        if (thrown != null) {
                            LOG.debug("no early heartbeat group={} cause={}", id, thrown.toString());
                        }
                    });
        } catch (IOException | RuntimeException e) {
            LOG.debug("no early heartbeat group={} cause={}", id, e.toString());
        }
    }

    public CompletableFuture<Void> changeMembers(GroupId id, List<Peer> expected, List<Peer> wanted) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(raftPeers(expected, Peer.Kind.VOTER))
                .setListenersInCurrentConf(raftPeers(expected, Peer.Kind.LISTENER))
                .setServersInNewConf(raftPeers(wanted, Peer.Kind.VOTER))
                .setListenersInNewConf(raftPeers(wanted, Peer.Kind.LISTENER))
                .build();
        return ask(() -> server.setConfigurationAsync(
                new SetConfigurationRequest(clientId, server.getId(), raftId(id), nextCallId(), arguments)));
    }

    public CompletableFuture<Void> transferLeadership(GroupId id, PeerId target) {
        return ask(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                clientId,
                server.getId(),
                raftId(id),
                nextCallId(),
                RaftPeerId.valueOf(target.toString()),
                TRANSFER_TIMEOUT_MILLIS)));
    }

    private interface Request {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    private static CompletableFuture<Void> ask(Request request) {
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = request.send();
        } catch (IOException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handle(RatisCalls::answer);
    }

    private RaftRpcRequestProto request(GroupId id, RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setCallId(nextCallId())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(raftId(id).toByteString()))
                .build();
    }

    @SuppressWarnings("NullAway") // The null of Void.
    private static Void answer(@Nullable RaftClientReply reply, @Nullable Throwable thrown) {
        Throwable result = thrown != null || reply == null ? thrown : reply.getException();
        if (result == null) {
            return null;
        }
        Throwable failure = UnavailableException.causeOf(result);
        if (failure instanceof UnavailableException unavailable) {
            throw unavailable;
        }
        if (failure instanceof NotLeaderException notLeader) {
            RaftPeer leader = notLeader.getSuggestedLeader();
            throw new UnavailableException(
                    Reason.NOT_LEADER,
                    "not the group's leader",
                    leader == null ? null : PeerId.parse(leader.getId().toString()));
        }
        if (failure instanceof LeaderNotReadyException) {
            throw new UnavailableException(Reason.NOT_LEADER, "the leader isn't ready");
        }
        if (failure instanceof ReconfigurationInProgressException) {
            throw new UnavailableException(Reason.OVERLOADED, "another change of members is under way");
        }
        if (failure instanceof SetConfigurationException) {
            throw new IllegalStateException("the members aren't as expected: " + failure.getMessage(), failure);
        }
        throw new UnavailableException(Reason.UNKNOWN_OUTCOME, String.valueOf(failure));
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException() != null ? reply.getException() : new IOException("failed: " + reply);
        }
    }

    public static Peer peer(RaftPeer peer, RaftPeerRole role) {
        return new Peer(
                PeerId.parse(peer.getId().toString()),
                peer.getAddress(),
                role == RaftPeerRole.LISTENER ? Peer.Kind.LISTENER : Peer.Kind.VOTER);
    }

    private static List<RaftPeer> raftPeers(List<Peer> peers, Peer.Kind kind) {
        return peers.stream()
                .filter(peer -> peer.kind() == kind)
                .map(RatisCalls::raftPeer)
                .toList();
    }

    private static RaftPeer raftPeer(Peer peer) {
        return RaftPeer.newBuilder()
                .setId(peer.id().toString())
                .setAddress(peer.address())
                .setStartupRole(peer.kind() == Peer.Kind.LISTENER ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    private static RaftGroupId raftId(GroupId id) {
        return RaftGroupId.valueOf(id.value());
    }
}
