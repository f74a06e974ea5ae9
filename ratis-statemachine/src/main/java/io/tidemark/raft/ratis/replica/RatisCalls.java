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

/**
 * A facade, in Tidemark's types, for this node's calls to its Ratis server and, through that server, to members on
 * other nodes. Thread-safe.
 */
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

    /** Null if no division is open. */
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

    /**
     * Appends an entry on the leader, on the caller's thread. The future completes with null once the entry is applied
     * there, or with the failure as its value.
     */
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
            // Calls the division directly: the server's method would hand the request to another thread and wait for
            // it.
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

    /** Whether the group is open on this node and has no known leader. */
    boolean lacksLeader(GroupId id) {
        Division division = division(id);
        return division != null && division.getInfo().getLeaderId() == null;
    }

    /** Makes this node's member start an election now. */
    public void campaign(GroupId id) throws IOException {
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

    /** Asks another member to start an election now. Blocks until it answers, and returns whether it accepted. */
    public boolean requestCampaign(GroupId id, PeerId peer, TermIndex lastEntry) {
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

    /** Whether another node has opened the group. Probes with a pre-vote request, which has no side effects. */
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
     * Triggers an early heartbeat, which carries the commit index, by asking the Ratis leader for a read index. The
     * leader then sends heartbeats to all followers if it needs their confirmation, and always to the requesting
     * member. Involves no disk I/O.
     *
     * @param asking the member that is certain to get a heartbeat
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

    @SuppressWarnings("NullAway") // Void has only the value null.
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

    public static RaftPeer raftPeer(Peer peer) {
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
