package io.tidemark.gateway.session;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.Sockets;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.publish.AppendBatcher;
import io.tidemark.gateway.publish.PubAcks;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.session.link.HubLinks;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts clients and runs their event loops. Started and closed by one thread. */
public final class ConnectionAcceptor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);
    private static final int ROOM_CHECK_MILLIS = 20;
    private static final int WRITE_HIGH_WATER = 128 << 10;

    private final EventLoopGroup group;
    private final Map<EventExecutor, GatewayLoop> loops = new HashMap<>();
    private final List<GatewayLoop> byNumber = new ArrayList<>();
    private final SessionSetup setup;
    private final HubLinks hubLinks;
    private final List<AtomicReference<BoundListener>> boundListeners = new CopyOnWriteArrayList<>();
    private final List<Channel> accepting = new ArrayList<>();
    private final Map<Session, CompletableFuture<Void>> drains = new ConcurrentHashMap<>();
    private final AtomicBoolean isMakingRoom = new AtomicBoolean();

    /** Starts the event loops; nothing is accepted yet. */
    public ConnectionAcceptor(
            int eventLoops,
            SessionSettings settings,
            SubjectRouter router,
            Sessions sessions,
            SessionListener listener,
            HeapBudget memory) {
        LongSupplier nanoTime = System::nanoTime;
        this.setup =
                new SessionSetup(settings, router, sessions, listener, memory, nanoTime, System::currentTimeMillis);
        this.group = Sockets.loops(eventLoops, new DefaultThreadFactory("gateway-loop", true));
        for (EventExecutor executor : group) {
            GatewayLoop loop = new GatewayLoop(byNumber.size(), (EventLoop) executor, router);
            loops.put(executor, loop);
            byNumber.add(loop);
        }
        hubLinks = new HubLinks(
                this::anyLoop, (channel, loop, attempt) -> new OutboundLeafSession(channel, loop, setup, attempt));
        memory.whenExceeded(this::closeFullest);
    }

    /**
     * While the memory budget is exceeded, closes the connection that buffers the most, one at a time, so that only the
     * slowest consumers are lost.
     */
    private void closeFullest() {
        if (isMakingRoom.compareAndSet(false, true)) {
            group.execute(() -> {
                if (!setup.memory().isExceeded()) {
                    isMakingRoom.set(false);
                } else if (!setup.sessions().closeFullest(this::madeRoom)) {
                    group.schedule(this::madeRoom, ROOM_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                }
            });
        }
    }

    private void madeRoom() {
        isMakingRoom.set(false);
        if (setup.memory().isExceeded()) {
            closeFullest();
        }
    }

    /** Enables publishing to streams. {@code gateway} is the gateway's incarnation ID. */
    public void streams(long gateway, StreamClient client, String domain) {
        for (GatewayLoop loop : loops.values()) {
            PubAcks acks = new PubAcks(setup.router(), domain);
            AppendBatcher batcher = new AppendBatcher(
                    gateway,
                    loop.number(),
                    client,
                    loop,
                    setup.router(),
                    acks,
                    setup.memory().frames());
            loop.execute(() -> loop.batcher(batcher));
        }
    }

    /**
     * Publishes a message without a client connection to the streams that capture its subject. Any thread; messages
     * from one thread for one account stay in order.
     */
    public void intoStreams(String account, Message message) {
        GatewayLoop loop = anyLoop(account.hashCode());
        loop.execute(() -> {
            RouteCache cache = loop.cacheFor(account);
            loop.append(setup.router().streams(cache, message.subject()), cache, message, () -> {});
        });
    }

    /**
     * Passes a message that a node without a store has relayed for its client to the local streams and services. Any
     * thread; messages from one thread for one account stay in order.
     *
     * @return false if the client should slow down
     */
    public boolean relayed(Delivery delivery) {
        return anyLoop(delivery.account().hashCode()).relayed(delivery);
    }

    /**
     * Sends an operation to a stream, after the messages that the event loop's clients have published to it. Any
     * thread.
     */
    public CompletableFuture<FrameOutcome> submit(int number, int stream, FrameOperation operation) {
        GatewayLoop loop = byNumber.get(number);
        if (loop.eventLoop().inEventLoop()) {
            return loop.submit(stream, operation);
        }
        return CompletableFuture.supplyAsync(() -> loop.submit(stream, operation), loop::execute)
                .thenCompose(outcome -> outcome);
    }

    private GatewayLoop anyLoop(int seed) {
        return byNumber.get(Math.floorMod(seed, byNumber.size()));
    }

    /**
     * Binds a listener.
     *
     * @param advertise the host and port for INFO; an empty host or port 0 means the listener's own
     */
    public BoundListener open(ListenerConfig listenerConfig, ServerInfo.Listening advertise) {
        AtomicReference<BoundListener> boundListener =
                new AtomicReference<>(new BoundListener(listenerConfig, 0, advertise));
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(Sockets.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new io.netty.channel.WriteBufferWaterMark(WRITE_HIGH_WATER / 2, WRITE_HIGH_WATER))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        BoundListener now = Objects.requireNonNull(boundListener.get());
                        now.listener().addStages(channel.pipeline(), () -> acceptLeaf(channel, now));
                        channel.pipeline()
                                .addLast(
                                        now.listener().type() == ConnectionType.LEAFNODE
                                                ? new InboundLeafSession(channel, loopOf(channel), setup, now)
                                                : new ClientSession(channel, loopOf(channel), setup, now));
                    }
                });
        Channel open = bootstrap
                .bind(listenerConfig.host(), Math.max(0, listenerConfig.port()))
                .syncUninterruptibly()
                .channel();
        int port = ((InetSocketAddress) open.localAddress()).getPort();
        BoundListener result = new BoundListener(listenerConfig, port, advertise).shownAt(advertise);
        boundListener.set(result);
        boundListeners.add(boundListener);
        accepting.add(open);
        return result;
    }

    /** Gives a WebSocket connection the session of a leaf node. Returns the reason if that isn't allowed. */
    private Optional<String> acceptLeaf(Channel channel, BoundListener webSocket) {
        BoundListener leafs = boundListeners.stream()
                .map(bound -> Objects.requireNonNull(bound.get()))
                .filter(bound -> bound.listener().type() == ConnectionType.LEAFNODE)
                .findFirst()
                .orElse(null);
        if (leafs == null) {
            return Optional.of("leaf nodes are accepted only if leafnodes.listen is set");
        }
        if (!webSocket.listener().verifiesClientsLike(leafs.listener())) {
            return Optional.of(
                    "leaf nodes need certificates, and websocket.tls doesn't verify them as leafnodes.tls does");
        }
        BoundListener both = new BoundListener(
                webSocket.listener().withLeafsOf(leafs.listener()), webSocket.port(), leafs.listening());
        channel.pipeline()
                .replace(ClientSession.class, "leaf", new InboundLeafSession(channel, loopOf(channel), setup, both));
        return Optional.empty();
    }

    /**
     * Changes the address that INFO advertises for a listener. Listeners are numbered from 0 in the order in which they
     * were opened.
     */
    public BoundListener advertise(int listenerConfig, ServerInfo.Listening address) {
        return boundListeners.get(listenerConfig).updateAndGet(boundListener -> boundListener.shownAt(address));
    }

    /**
     * Keeps this node connected to exactly these hubs, until the next call.
     *
     * @param isChosen whether this node should currently hold its cluster's hub connections; called on event loops
     */
    public void link(List<LeafRemote> remotes, LeafSettings settings, BooleanSupplier isChosen) {
        hubLinks.apply(remotes, settings, isChosen);
    }

    /** Sets the addresses of the cluster's leaf node listeners, and tells leaf nodes of a change. Any thread. */
    public void leafUrls(List<String> urls) {
        if (setup.leafUrls().update(urls)) {
            announceToLeafs();
        }
    }

    /** Sends leaf nodes the cluster's current addresses. Any thread. */
    public void announceToLeafs() {
        for (Session session : setup.sessions().all()) {
            if (session instanceof InboundLeafSession leaf) {
                leaf.announceUrls();
            }
        }
    }

    /**
     * Applies new settings, also to existing connections.
     *
     * @param listeners in the order in which they were opened
     */
    public void apply(SessionSettings settings, List<ListenerConfig> listeners) {
        boolean reauthenticates = settings.authenticator() != setup.authenticator();
        for (int i = 0; i < listeners.size(); i++) {
            ListenerConfig listenerConfig = listeners.get(i);
            reauthenticates |= listenerConfig.mapsToUser()
                    != Objects.requireNonNull(boundListeners.get(i).get())
                            .listener()
                            .mapsToUser();
            boundListeners
                    .get(i)
                    .updateAndGet(boundListener ->
                            new BoundListener(listenerConfig, boundListener.port(), boundListener.listening()));
        }
        setup.settings(settings);
        List<Session> all = List.copyOf(setup.sessions().all());
        int clients = (int) all.stream().filter(ClientSession.class::isInstance).count();
        int surplus = Math.max(0, clients - settings.limits().maxConnections());
        if (surplus > 0) {
            LOG.info("Closed {} connections to fall within max_connections", surplus);
        }
        all.subList(0, surplus).forEach(Session::tooMany);
        for (Session session : all.subList(surplus, all.size())) {
            session.settingsChanged(reauthenticates);
            listeners.stream()
                    .filter(session::usesListener)
                    .forEach(listenerConfig -> listenerConfig.checkPins(session.channel(), () -> {
                        LOG.info("{} - Certificate isn't pinned any more", session);
                        session.close(CloseReason.TLS_HANDSHAKE);
                    }));
        }
    }

    /** The authenticator for new connections. */
    public Authenticator authenticator() {
        return setup.authenticator();
    }

    /** Reauthenticates the account's clients. Any thread. */
    public void accountChanged(String account) {
        setup.sessions().all().stream()
                .filter(session -> session.belongsTo(account))
                .forEach(session -> session.settingsChanged(true));
    }

    private GatewayLoop loopOf(Channel channel) {
        return Objects.requireNonNull(loops.get(channel.eventLoop()));
    }

    /** Stops accepting new connections. */
    public void stopAccepting() {
        accepting.forEach(listenerConfig -> listenerConfig.close().syncUninterruptibly());
    }

    /** Closes sessions one by one over {@code millis}, after {@code graceMillis}. Returns at once. */
    public void drain(long graceMillis, long millis) {
        List<Session> left = List.copyOf(setup.sessions().all());
        long step = left.isEmpty() ? 0 : Math.min(1000, millis / left.size());
        long at = graceMillis;
        for (Session session : left) {
            group.next().schedule(() -> dismiss(session), at, TimeUnit.MILLISECONDS);
            at += step;
        }
    }

    private void dismiss(Session session) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        if (drains.putIfAbsent(session, over) == null) {
            session.dismiss(() -> {
                drains.remove(session);
                over.complete(null);
            });
        }
    }

    /** Closes all connections and stops the event loops. */
    @Override
    public void close() {
        stopAccepting();
        setup.sessions().all().stream().filter(ClientSession.class::isInstance).forEach(this::dismiss);
        // Leaf node connections stay open until the clients have their replies.
        List<CompletableFuture<Void>> pending = new ArrayList<>(drains.values());
        for (Session session : setup.sessions().all()) {
            if (session instanceof LeafSession leaf) {
                pending.add(leaf.stepDown());
            }
        }
        CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, ClientDrain.LONGEST.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS)
                .join();
        setup.sessions().all().forEach(session -> session.close(CloseReason.SERVER_SHUTDOWN));
        group.shutdownGracefully(50, 2000, TimeUnit.MILLISECONDS).syncUninterruptibly();
    }
}
