package io.tidemark.raft.ratis.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/** The Raft RPC transport for Ratis, on Netty: a node's inbound and outbound connections to the other nodes. */
public final class Transport implements RaftServerRpc {
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    private static final long REQUEST_TIMEOUT_MILLIS = 3000;
    private static final int LOOPS_MAX = 4;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final RpcType type;
    private final TransportConfig config;
    private final RaftServer server;
    private final EventLoopGroup loops;
    private final Bootstrap outgoing;
    private final Map<RaftPeerId, PeerLink> links = new ConcurrentHashMap<>();

    private volatile @Nullable Channel accepting;

    Transport(RpcType type, TransportConfig config, RaftServer server) {
        this.type = type;
        this.config = config;
        this.server = server;
        boolean epoll = Epoll.isAvailable();
        int count = Math.max(1, Math.min(LOOPS_MAX, Runtime.getRuntime().availableProcessors() / 2));
        loops = new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory("raft-link", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        outgoing = new Bootstrap()
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .disableResolver();
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public void start() throws IOException {
        LocalMembers localMembers = new LocalMembers(
                config.self(),
                ByteString.copyFromUtf8(config.self().toString()),
                server,
                config.isOpen(),
                config.blockingExecutor(),
                config.votes());
        var binding = new ServerBootstrap()
                .group(loops)
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        config.encrypt(channel, false);
                        channel.pipeline().addLast(new RequestHandler(channel, localMembers, config));
                    }
                })
                .bind(config.host(), config.port())
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            close();
            throw new IOException(
                    "can't listen on " + config.host() + ":" + config.port() + " for raft: "
                            + binding.cause().getMessage(),
                    binding.cause());
        }
        accepting = binding.channel();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        Channel bound = accepting;
        return bound == null
                ? InetSocketAddress.createUnresolved(config.host(), config.port())
                : (InetSocketAddress) bound.localAddress();
    }

    /** Resolves {@code host:port}; the result is unresolved if the name is unknown. */
    static InetSocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        return new InetSocketAddress(
                bracketed ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(address.substring(colon + 1)));
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        peers.forEach(this::link);
    }

    private PeerLink link(RaftPeer peer) {
        PeerLink link = links.computeIfAbsent(
                peer.getId(), id -> new PeerLink(id, peer.getAddress(), loops.next(), outgoing, config));
        link.address(peer.getAddress());
        return link;
    }

    /**
     * Records the node's current address, regardless of its groups' configurations, and connects immediately. Two
     * followers never send each other requests, yet each needs a handshake to detect a stale copy of the other. Any
     * thread.
     */
    public void reach(PeerId peer, String address) {
        link(RaftPeer.newBuilder()
                        .setId(RaftPeerId.valueOf(peer.toString()))
                        .setAddress(address)
                        .build())
                .connectIfDue();
    }

    /** Whether this node knows of another one. */
    public boolean hasPeers() {
        return links.keySet().stream().anyMatch(peer -> !peer.equals(server.getId()));
    }

    CompletableFuture<Long> askForProof(RaftPeerId leader, GroupId group) {
        PeerLink link = links.get(leader);
        return link == null ? CompletableFuture.completedFuture(-1L) : link.askForProof(group);
    }

    /** Sends {@link HandshakeListener#progress} to all connected nodes. Any thread. */
    public void tellProgress() {
        links.values().stream()
                .filter(link -> !link.peer().equals(server.getId()))
                .forEach(PeerLink::tellProgress);
    }

    FollowerAppender appender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        return new FollowerAppender(division, leader, follower, link(follower.getPeer()), config.blockingExecutor());
    }

    /**
     * Asks for the term of another node's member of a group. Any thread.
     *
     * @param term called later on an event loop, or immediately; receives -1 if there is no trustworthy answer
     */
    public void askTerm(PeerId peer, GroupId group, LongConsumer term) {
        PeerLink link = links.get(RaftPeerId.valueOf(peer.toString()));
        if (link == null) {
            term.accept(-1);
        } else {
            link.askTerm(group, term);
        }
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        GroupId group = LocalMembers.group(request.getServerRequest());
        config.votes().checkMayCampaign(group);
        if (request.getPreVote()) {
            // The candidate syncs its own vote next, so first wait for event loops that still treat it as a follower.
            LocalMembers.apartFromEventLoops(server.getDivision(RaftGroupId.valueOf(group.value())), () -> {});
        } else {
            config.votes().syncTermAndVote(group); // The candidate has voted for itself.
        }
        FrameKind kind = config.votes().needsAllVoters(group) ? FrameKind.UNANIMOUS_VOTE : FrameKind.VOTE;
        RequestVoteReplyProto reply = call(kind, request.getServerRequest(), request, RequestVoteReplyProto.parser());
        config.votes().checkMayCampaign(group); // The voter's handshake may have revealed that this node is stale.
        return reply;
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return call(
                FrameKind.START_ELECTION, request.getServerRequest(), request, StartLeaderElectionReplyProto.parser());
    }

    /** Unused: {@code FollowerAppender} sends these requests. */
    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("appendEntries");
    }

    /** Unused: {@code FollowerAppender} sends these requests. */
    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("installSnapshot");
    }

    private <R> R call(FrameKind kind, RaftRpcRequestProto envelope, MessageLite request, Parser<R> parser)
            throws IOException {
        RaftPeerId peer = RaftPeerId.valueOf(envelope.getReplyId());
        PeerLink link = links.get(peer);
        if (link == null) {
            throw new IOException("no address of " + peer);
        }
        CompletableFuture<R> reply = new CompletableFuture<>();
        long askedAtNanos = System.nanoTime();
        long timeoutMillis = REQUEST_TIMEOUT_MILLIS + config.timing().electionMillis();
        link.send(kind, request, new PeerLink.Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                if (!reply.complete(Frames.parse(parser, payload)) && kind != FrameKind.START_ELECTION) {
                    config.timing().lateVote(LocalMembers.group(envelope), System.nanoTime() - askedAtNanos);
                }
            }

            @Override
            public void failed(String reason) {
                reply.completeExceptionally(new IOException(reason));
            }
        });
        try {
            return reply.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(peer + ": interrupted");
        } catch (TimeoutException e) {
            throw new IOException(peer + ": no answer within " + timeoutMillis + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(peer + ": no answer", e.getCause());
        } finally {
            reply.cancel(false);
        }
    }

    /** Nothing to do: a link reconnects automatically. */
    @Override
    public void handleException(RaftPeerId peer, Exception thrown, boolean reconnect) {}

    @Override
    public void close() {
        Channel bound = accepting;
        if (bound != null) {
            bound.close().awaitUninterruptibly();
        }
        links.values().forEach(PeerLink::close);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
