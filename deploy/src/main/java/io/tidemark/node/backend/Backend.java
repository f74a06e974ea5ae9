package io.tidemark.node.backend;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.gateway.publish.IngestLimits;
import io.tidemark.gateway.route.RouteConfig;
import io.tidemark.gateway.route.Routes;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.StartException;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.Group;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.raft.ratis.log.WriteBuffers;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.StoreFormat;
import io.tidemark.stream.StreamClient;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node that the client gateway forwards to: the routes to other nodes and the store, each only if
 * configured.
 */
public final class Backend implements AutoCloseable {
    /** Nodes exchange entries and rows in their stored form, so a build's feature level is its storage format. */
    static final int FEATURE_LEVEL = StoreFormat.CURRENT;

    private static final Logger LOG = LoggerFactory.getLogger(Backend.class);

    private volatile NodeConfig config;
    private final NodeFacts facts;
    private final Gateway gateway;
    private final HostFactory hosts;
    private final @Nullable NodeIdentity identity;
    private final PeerId self;
    private final @Nullable Routes routes;
    private final @Nullable GossipExchange gossipExchange;
    private int routePort;
    private volatile int clientPort;
    private volatile int webSocketPort;
    private volatile NodeAddresses addresses = new NodeAddresses("", "");
    private volatile @Nullable StoreStack store;
    private volatile boolean open;

    public Backend(NodeConfig config, NodeFacts facts, Gateway gateway, HostFactory hosts) {
        this.config = config;
        this.facts = facts;
        this.gateway = gateway;
        this.hosts = hosts;
        SecureRandom random = new SecureRandom();
        if (config.jetStream().enabled()) {
            enter(config.jetStream().storeDirectory());
        }
        identity = config.jetStream().enabled()
                ? identify(config.jetStream().storeDirectory(), facts.serverName(), random)
                : null;
        // Without a store, a node gets a new identity at every start.
        self = identity == null ? NodeIdentity.draw(facts.serverName(), random) : identity.peer();
        NodeConfig.Cluster cluster = config.cluster();
        routes = cluster == null
                ? null
                : new Routes(
                        routeConfig(config, cluster),
                        self,
                        gateway.router(),
                        gateway.memory().links());
        gossipExchange = routes == null
                ? null
                : new GossipExchange(
                        self.node(),
                        facts.serverId(),
                        routes,
                        gateway.sessions().accounts(),
                        this::tellClients);
    }

    /** Throws {@link StartException} if the TLS files are unusable. */
    public static RouteConfig routeConfig(NodeConfig config, NodeConfig.Cluster cluster) {
        return new RouteConfig(
                cluster.name(),
                cluster.listen().host(),
                cluster.listen().port(),
                cluster.routes(),
                ClusterSecret.of(cluster.name(), cluster.credentials()),
                tls(cluster),
                NodeAddresses.isGuessed(config));
    }

    private static void enter(Path storeDirectory) {
        new StoreDirectory(storeDirectory).checkNotDeclaredLost();
        try {
            WriteBuffers.checkFit(new StoreDirectory(storeDirectory).logs());
            StoreFormat.enter(storeDirectory);
        } catch (IllegalStateException | StorageException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        }
    }

    private static NodeIdentity identify(Path storeDirectory, String name, SecureRandom random) {
        try {
            return NodeIdentity.open(storeDirectory, name, random);
        } catch (IllegalStateException damaged) {
            throw new StartException(String.valueOf(damaged.getMessage()), damaged);
        }
    }

    /** Null if traffic between nodes is unencrypted. Throws {@link StartException}. */
    static @Nullable SSLContext tls(NodeConfig.Cluster cluster) {
        try {
            return cluster.tls() == null ? null : Tls.betweenNodes(cluster.tls(), cluster.routeHosts());
        } catch (TlsException unusable) {
            throw new StartException("cluster.tls: " + unusable.getMessage(), unusable);
        }
    }

    /** Opens the store, connects to the other nodes and joins the cluster. Throws {@link StartException}. */
    public void start() {
        gossipExchange().ifPresent(GossipExchange::start);
        Routes links = routes;
        if (links != null) {
            listen(links);
        }
        NodeAddresses found = NodeAddresses.of(config, routePort);
        addresses = found;
        if (identity != null) {
            StoreStack stack =
                    StoreStack.open(new StoreStack.Dependencies(config, facts, gateway, identity, found, links), hosts);
            store = stack;
            gateway.streamsThrough(IngestLimits.around(
                    stack.client(),
                    config.jetStream().maxBufferedMessages(),
                    config.jetStream().maxBufferedBytes()));
            stack.start();
        } else if (links != null) {
            gateway.serveThrough(links.storeRelay());
            links.announce(new Announcement(
                    self, "", Announcement.Standing.MEMBER, "", "", "", found.route(), "", FeatureLevels.BUILD, false));
        }
        if (links != null) {

            links.start();
        }
    }

    /** Describes what this node still awaits from the reachable nodes; empty if nothing. */
    public String missingNeighbours() {
        return routes == null ? "" : routes.waitsFor();
    }

    /**
     * Describes what the store still needs to serve the existing streams; empty if nothing, or if only the return of
     * other nodes can help.
     */
    public String missingStreams() {
        return store().map(StoreStack::missing).orElse("");
    }

    /** Records the ports that now accept clients (0 for none), so that other nodes can advertise them. */
    public void opened(int plain, int webSocket) {
        clientPort = plain;
        webSocketPort = webSocket;
        open = true;
        advertise();
    }

    private void advertise() {
        if (routes != null && gossipExchange != null) {
            routes.clientsAt(addresses.clients(config, clientPort));
            gossipExchange.listenersAt(NodeAddresses.webSocket(config, webSocketPort), leafAddress());
            tellClients();
        }
    }

    /** Applies the accounts, routes and advertised addresses of a reloaded configuration. */
    public void reload(NodeConfig next) {
        config = next;
        advertise();
        store().ifPresent(stack -> stack.reload(next, facts, addresses));
        NodeConfig.Cluster cluster = next.cluster();
        if (routes != null && cluster != null) {
            routes.seeds(cluster.routes());
        }
    }

    /** The client that sends requests to streams. */
    public StreamClient streamClient() {
        StoreStack stack = store;
        return stack == null ? new NoStreams() : stack.client();
    }

    /** host:port of the route listener; empty if there is none. */
    public String routeListener() {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster == null ? "" : cluster.listen().host() + ":" + routePort;
    }

    /** Empty if JetStream is disabled or the store isn't open yet. */
    public Optional<StoreStack> store() {
        return Optional.ofNullable(store);
    }

    public Optional<MetaGroup> meta() {
        return store().map(StoreStack::meta);
    }

    public Optional<ApiRouter> api() {
        return store().map(StoreStack::api);
    }

    public Optional<Routes> routes() {
        return Optional.ofNullable(routes);
    }

    public Optional<GossipExchange> gossipExchange() {
        return Optional.ofNullable(gossipExchange);
    }

    public Optional<RatisHost> host() {
        return store().map(StoreStack::host);
    }

    /** This node's member of the stream's Raft group; empty if it isn't hosted here or has failed. */
    public Optional<Group<?, ?>> running(StreamAssignment stream) {
        return host().flatMap(found -> found.find(stream.group()))
                .filter(group -> group.leadership().role() != Leadership.Role.DOWN);
    }

    /** True once the node accepts clients. */
    public boolean isOpen() {
        return open;
    }

    /** The other nodes' client addresses, host:port. */
    public List<String> otherClientUrls() {
        return routes != null && tellsOfOthers() ? routes.clientAddresses() : List.of();
    }

    /** The other nodes' addresses for WebSocket clients, host:port. */
    public List<String> otherWebSocketUrls() {
        return gossipExchange != null && tellsOfOthers() ? gossipExchange.webSocketUrls() : List.of();
    }

    private boolean tellsOfOthers() {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster != null && cluster.advertiseClients();
    }

    /** Stops this node's services gracefully, while its clients can still be notified. */
    public void leave() {
        gossipExchange().ifPresent(GossipExchange::leave);
        store().ifPresent(StoreStack::leave);
    }

    @Override
    public void close() {
        StoreStack stack = store;
        if (stack != null) {
            stack.stop();
        }
        if (routes != null) {
            routes.close();
        }
        if (stack != null) {
            stack.close();
        }
    }

    private void listen(Routes links) {
        try {
            routePort = links.listen();
        } catch (IOException failed) {
            throw new StartException("Error listening on router port: " + failed.getMessage(), failed);
        }
        gateway.router().links(links);
        LOG.info(
                "Cluster name is {}",
                config.cluster() == null ? "" : config.cluster().name());
        LOG.info("Listening for route connections on {}", routeListener());
        if (config.cluster() != null && config.cluster().isOpen()) {
            LOG.warn(
                    "cluster.authorization isn't set: whoever reaches {} or the Raft port can read and change all"
                            + " streams",
                    routeListener());
        }
    }

    /** Any thread. */
    private synchronized void tellClients() {
        List<String> told = gateway.sessions().info().cluster().connectUrls();
        List<String> toldWebSockets = gateway.sessions().webSocketUrls();
        List<String> urls = urls(addresses.clients(config, clientPort), otherClientUrls(), told);
        String own = NodeAddresses.onHostOf(addresses.route(), NodeAddresses.webSocket(config, webSocketPort));
        List<String> webSockets = urls(own, otherWebSocketUrls(), toldWebSockets);
        if (!urls.equals(told) || !webSockets.equals(toldWebSockets)) {
            gateway.connectUrls(urls, webSockets);
        }
        List<String> leafUrls =
                new ArrayList<>(gossipExchange().map(GossipExchange::leafUrls).orElse(List.of()));
        leafUrls.add(NodeAddresses.onHostOf(addresses.route(), leafAddress()));
        gateway.leafUrls(leafUrls.stream()
                .filter(url -> !url.isEmpty())
                .distinct()
                .sorted()
                .toList());
    }

    private String leafAddress() {
        return NodeAddresses.leafNodes(config, gateway.port(ConnectionType.LEAFNODE));
    }

    private List<String> urls(String own, List<String> others, List<String> told) {
        List<String> urls = new ArrayList<>(others);
        boolean letsIn = !own.isEmpty() && !gateway.sessions().info().cluster().lameDuck();
        // Clients treat an empty list as "no change", so the last remaining node lists itself.
        if (letsIn && tellsOfOthers() && (!others.isEmpty() || !told.isEmpty())) {
            urls.add(0, own);
        }
        return urls;
    }
}
