package io.tidemark.node;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.GatewayConfig;
import io.tidemark.gateway.GatewayConfig.ListenerSpec;
import io.tidemark.gateway.listener.BindFailedException;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.node.access.AccessControl;
import io.tidemark.node.access.GatewaySettings;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.backend.HostFactory;
import io.tidemark.node.backend.HubLinkOwner;
import io.tidemark.node.backend.NoStreams;
import io.tidemark.node.backend.Readiness;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.StandaloneLeaf;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.monitor.AccountTraffic;
import io.tidemark.node.monitor.HealthEndpoint;
import io.tidemark.node.monitor.Monitoring;
import io.tidemark.node.monitor.MonitoringEndpoints;
import io.tidemark.node.monitor.MonitoringExecutor;
import io.tidemark.node.process.Logs;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.PortsFile;
import io.tidemark.node.process.SharedFiles;
import io.tidemark.node.process.StartException;
import io.tidemark.node.process.Version;
import io.tidemark.node.system.SystemAccount;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.stream.model.ApiLevel;
import java.io.IOException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server: the client gateway plus, if configured, the routes to other nodes and the store. The modules are wired
 * here and in {@link Backend} by plain constructors, in start order, and are closed in reverse order.
 */
final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** The first routes take a second or two to connect on a busy machine; an unreachable node never answers. */
    private static final Duration NEIGHBOURS_TIMEOUT = Duration.ofSeconds(3);

    /** Longer than an election takes on a busy machine. */
    private static final Duration STREAMS_TIMEOUT = Duration.ofSeconds(10);

    /** If startup takes longer than this, {@code /varz} responds without waiting for it to finish. */
    static final Duration USUAL_START = Duration.ofSeconds(5);

    private static final String[] BANNER = {
        " _____ _    _                      _   ",
        "|_   _(_)__| |___ _ __  __ _ _ _| |__",
        "  | | | / _` / -_) '  \\/ _` | '_| / /",
        "  |_| |_\\__,_\\___|_|_|_\\__,_|_| |_\\_\\",
        "",
        "  streams whose acks are facts",
        "",
    };

    private final AccessControl access;
    private volatile NodeConfig config;
    private volatile Instant loadedAt = Instant.now();
    private final Supplier<NodeConfig> reader;
    private final NodeFacts facts;
    private final MonitoringExecutor monitoringExecutor = new MonitoringExecutor();
    private final SystemAccount system = new SystemAccount(monitoringExecutor);
    private final Gateway gateway;
    private final @Nullable Backend backend;
    private final Readiness readiness = new Readiness();
    private volatile @Nullable Monitoring monitoring;
    private @Nullable PortsFile portsFile;

    /** Null until the node accepts clients. */
    private volatile @Nullable HubLinkOwner hubLinkOwner;

    private int clientPort;
    private int webSocketPort;
    private String leafNodeListener = "";

    /** {@code reader} rereads the configuration on reload. */
    Node(NodeConfig config, Supplier<NodeConfig> reader) {
        this(config, reader, RatisHost::open);
    }

    Node(NodeConfig config, Supplier<NodeConfig> reader, HostFactory hosts) {
        this.config = config;
        this.reader = reader;
        facts = NodeFacts.of(config);
        access = new AccessControl(config, facts);
        gateway = new Gateway(gatewaySettings(), system);
        backend = config.jetStream().enabled() || config.cluster() != null
                ? new Backend(config, facts, gateway, hosts)
                : null;
    }

    /** Throws {@link ConfigException} if a certificate can't be used. */
    private GatewayConfig gatewaySettings() {
        try {
            return GatewaySettings.of(config, facts, access);
        } catch (TlsException unusable) {
            throw new ConfigException(String.valueOf(unusable.getMessage()));
        }
    }

    /** Throws {@link StartException}. */
    void start() {
        long began = System.nanoTime();
        greet();
        DryRun.checkPorts(config);
        AccountTraffic use = new AccountTraffic(gateway.sessions());
        MonitoringEndpoints endpoints = new MonitoringEndpoints(
                this::config, () -> loadedAt, facts, gateway, access, use, this::backend, () -> monitoring);
        CompletableFuture<Boolean> opened = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, USUAL_START.toMillis(), TimeUnit.MILLISECONDS);
        NodeConfig.Listen monitor = config.monitor();
        if (monitor != null) {
            monitoring = new Monitoring(
                    monitor,
                    config.monitorBasePath(),
                    monitoringExecutor,
                    config.encryption().monitor()
                            ? GatewaySettings.tls(config.encryption().tls())
                            : null,
                    access.monitoring(config));
            endpoints.register(monitoring, opened);
            monitoring.start();
        }
        if (config.jetStream().enabled()) {
            announceStore();
            markStore();
        }
        access.serve(config, facts, gateway);
        gateway.streamsThrough(new NoStreams());
        if (backend != null) {
            backend.start();
        }
        system.start(this::config, facts, gateway, use, endpoints, this::reload);
        if (backend != null) {
            readiness.await(backend::missingNeighbours, NEIGHBOURS_TIMEOUT);
            readiness.await(backend::missingStreams, STREAMS_TIMEOUT);
            backend.store()
                    .map(StoreStack::declaredLost)
                    .filter(CompletableFuture::isDone)
                    .ifPresent(lost -> {
                        throw new StartException(lost.join());
                    });
        }
        if (readiness.isCancelled()) {
            return;
        }
        if (config.jetStream().enabled()) {
            LOG.info("Took {}ms to start JetStream", (System.nanoTime() - began) / 1_000_000);
        }
        List<Integer> ports = listen();
        clientPort = ports.get(0);
        webSocketPort = config.webSocket() == null ? 0 : ports.get(1);
        if (backend != null) {
            backend.opened(clientPort, webSocketPort);
        }
        opened.complete(true);
        announceListeners(ports);
        hubLinkOwner = new HubLinkOwner(facts.serverName(), this::backend);
        linkToHubs();
        writeFiles();
        LOG.info("Server is ready");
    }

    private synchronized void linkToHubs() {
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        HubLinkOwner owner = hubLinkOwner;
        if (owner != null) {
            gateway.link(
                    leafNodes == null ? List.of() : leafNodes.remotes(),
                    leafNodes == null ? LeafSettings.DEFAULT : leafNodes.settings(),
                    owner);
        }
    }

    /** Called before shutdown: a startup that is still waiting returns without accepting clients. Any thread. */
    void cancelStart() {
        readiness.cancel();
    }

    /** The current configuration, including reloads. */
    NodeConfig config() {
        return config;
    }

    int clientPort() {
        return clientPort;
    }

    /** 0 while monitoring isn't running. Any thread. */
    int monitorPort() {
        Monitoring endpoints = monitoring;
        return endpoints == null ? 0 : endpoints.port();
    }

    int webSocketPort() {
        return webSocketPort;
    }

    @Nullable
    Backend backend() {
        return backend;
    }

    /**
     * Graceful shutdown: transfers leadership, then closes client connections one by one. Returns when all are closed.
     */
    void lameDuck() {
        Backend behind = backend;
        if (behind != null) {
            behind.leave();
        }
        system.leaving("LAMEDUCK");
        LOG.info("Closing existing clients");
        gateway.lameDuck(
                config.limits().lameDuckGrace(),
                config.limits().lameDuckDuration(),
                behind == null ? List.of() : behind.otherClientUrls(),
                behind == null ? List.of() : behind.otherWebSocketUrls());
        while (gateway.sessions().count() > 0) {
            java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
        }
    }

    Gateway gateway() {
        return gateway;
    }

    /** Rereads and applies the configuration. Returns the error message, or empty on success. Any thread. */
    Optional<String> reload() {
        try {
            if (config.files().config() == null) {
                throw new ConfigException("can only reload config when a file is provided using -c or --config");
            }
            NodeConfig next = reader.get();
            apply(next);
            LOG.info("Reloaded server configuration ({})", next.files().digest());
            return Optional.empty();
        } catch (ConfigException mistake) {
            String problem = String.valueOf(mistake.getMessage()).strip();
            LOG.error("Failed to reload server configuration: {}", problem);
            return Optional.of(problem);
        }
    }

    /**
     * Applies the whole configuration. If a change needs a restart, throws {@link ConfigException} and changes nothing.
     */
    private synchronized void apply(NodeConfig next) {
        List<String> changes = Reload.changes(config, next);
        List<ListenerSpec> listeners;
        Tls monitorTls;
        try {
            // Links pick up renewed certificate files on their own; a reload only validates the files.
            DryRun.checkClusterTls(next);
            listeners = GatewaySettings.listenerSpecs(next);
            monitorTls = next.encryption().monitor()
                    ? GatewaySettings.tls(next.encryption().tls())
                    : null;
        } catch (TlsException unusable) {
            throw new ConfigException(String.valueOf(unusable.getMessage()));
        }
        // An unchanged syslog isn't dialled again, so that its outage can't prevent a reload.
        if (next.logging().syslog() == null || !next.logging().equals(config.logging())) {
            Logs.configure(next.logging());
        }
        access.reload(next, gateway);
        gateway.reload(
                GatewaySettings.sessions(next, access),
                listeners.stream().map(ListenerSpec::listener).toList());
        gateway.advertise(listeners);
        if (backend != null) {
            backend.reload(next);
        }
        if (monitoring != null) {
            monitoring.reload(monitorTls, access.monitoring(next));
        }
        config = next;
        linkToHubs();
        loadedAt = Instant.now();
        changes.forEach(change -> LOG.info("Reloaded: {}", change));
    }

    @Override
    public void close() {
        system.leaving("SHUTDOWN");
        system.close();
        if (monitoring != null) {
            monitoring.close();
        }
        monitoringExecutor.close();
        if (backend != null) {
            backend.leave();
        }
        gateway.close();
        if (backend != null) {
            backend.close();
        }
        if (portsFile != null) {
            portsFile.close();
        }
    }

    /**
     * Closes a node whose in-memory state may be inconsistent: stops its Raft groups first, and neither records
     * progress nor transfers leadership. {@code /healthz} reports {@code trouble} until {@code closed} has run.
     */
    void abandon(String trouble, Runnable closed) {
        Optional<Monitoring> endpoints = Optional.ofNullable(monitoring);
        endpoints.ifPresent(open -> open.add("/healthz", HealthEndpoint.ofClosedNode(trouble)));
        Optional<Backend> behind = Optional.ofNullable(backend);
        behind.flatMap(Backend::store).ifPresent(StoreStack::stop);
        system.close();
        monitoringExecutor.close();
        gateway.close();
        behind.ifPresent(Backend::close);
        closed.run();
        endpoints.ifPresent(Monitoring::close);
        Optional.ofNullable(portsFile).ifPresent(PortsFile::close);
    }

    private void greet() {
        LOG.info("Starting nats-server");
        LOG.info("  Version:  {}", ApiLevel.SERVER_VERSION);
        LOG.info("  Git:      [tidemark]");
        LOG.info("  Tidemark: {}, Java {}", Version.text(), Runtime.version());
        if (!config.clusterName().isEmpty()) {
            LOG.info(
                    "  Cluster:  {}{}",
                    config.clusterName(),
                    config.cluster() == null ? " (name only: set cluster.port to accept routes)" : "");
        }
        LOG.info("  Name:     {}", facts.serverName());
        if (config.jetStream().enabled()) {
            LOG.info("  Node:     {}", facts.nodeHash());
        }
        LOG.info("  ID:       {}", facts.serverId());
        Path file = config.files().config();
        if (file != null) {
            LOG.info("Using configuration file: {} ({})", file, config.files().digest());
        }
        config.warnings().forEach(LOG::warn);
        if (facts.hasPlainPasswords()) {
            LOG.warn("Plaintext passwords detected, use nkeys or bcrypt");
        }
    }

    private void markStore() {
        try {
            StandaloneLeaf.mark(config);
        } catch (IOException failed) {
            throw new StartException("Could not write to the store directory: " + failed, failed);
        }
    }

    private void announceStore() {
        LOG.info("Starting JetStream");
        if (config.jetStream().temporaryStore()) {
            LOG.warn("Temporary storage directory used, data could be lost on system reboot");
        }
        for (String line : BANNER) {
            LOG.info("{}", line);
        }
        LOG.info("---------------- JETSTREAM ----------------");
        LOG.info("  Strict:          {}", config.jetStream().strict());
        LOG.info("  Max Memory:      {}", NodeFacts.size(facts.maxMemory()));
        LOG.info("  Max Storage:     {}", NodeFacts.size(facts.maxStorage()));
        LOG.info("  Store Directory: \"{}\"", config.jetStream().storeDirectory());
        LOG.info("  API Level:       {}", io.tidemark.gateway.wire.ServerInfo.API_LEVEL);
        LOG.info("-------------------------------------------");
    }

    private void announceListeners(List<Integer> ports) {
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket != null) {

            if (webSocket.tls() == null) {
                LOG.warn("Websocket not configured with TLS. DO NOT USE IN PRODUCTION!");
            }
            LOG.info(
                    "Listening for websocket clients on {}://{}:{}",
                    webSocket.tls() == null ? "ws" : "wss",
                    webSocket.listen().host(),
                    webSocketPort);
        }
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        NodeConfig.Listen leafs = leafNodes == null ? null : leafNodes.listen();
        if (leafs != null) {
            leafNodeListener = leafs.host() + ":" + ports.get(ports.size() - 1);
            LOG.info("Listening for leafnode connections on {}", leafNodeListener);
        }
        LOG.info("Listening for client connections on {}:{}", config.client().host(), clientPort);
        if (config.encryption().tls() != null) {
            LOG.info("TLS required for client connections");
        }
    }

    private List<Integer> listen() {
        try {
            return gateway.open();
        } catch (BindFailedException failed) {
            String address = failed.address();
            throw new StartException(
                    "Error listening on port: " + address + ", \"listen tcp " + address + ": bind: " + reason(failed)
                            + "\"",
                    failed);
        }
    }

    private static String reason(BindFailedException closed) {
        Throwable failed = closed.getCause();
        String message = String.valueOf(failed == null ? null : failed.getMessage());
        return failed instanceof UnresolvedAddressException
                ? "no such host"
                : message.contains("in use") ? "address already in use" : message;
    }

    private String webSocketListener() {
        NodeConfig.WebSocket webSocket = config.webSocket();
        return webSocket == null ? "" : webSocket.listen().host() + ":" + webSocketPort;
    }

    private void writeFiles() {
        Path pid = config.files().pid();
        if (pid != null) {
            try {
                SharedFiles.create(pid);
                Files.writeString(pid, Long.toString(ProcessHandle.current().pid()));
            } catch (IOException failed) {
                throw new StartException("Could not write pidfile: " + failed, failed);
            }
        }
        Path directory = config.files().portsDirectory();
        if (directory != null) {
            portsFile = PortsFile.write(
                    directory,
                    Main.PROGRAM,
                    new PortsFile.Listeners(
                            config.client().host() + ":" + clientPort,
                            monitoring == null || config.monitor() == null
                                    ? ""
                                    : config.monitor().host() + ":" + monitorPort(),
                            backend == null ? "" : backend.routeListener(),
                            webSocketListener(),
                            leafNodeListener));
        }
    }
}
