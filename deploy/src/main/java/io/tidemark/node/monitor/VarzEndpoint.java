package io.tidemark.node.monitor;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.route.RouteTraffic;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.Version;
import io.tidemark.stream.model.ApiLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /varz}, the node's settings and statistics, and the short form that is published to the system account every
 * ten seconds.
 */
public final class VarzEndpoint {
    private static final double NANOS = 1e9;

    private final Supplier<NodeConfig> config;
    private final Supplier<Instant> loadedAt;
    private final NodeFacts facts;
    private final Gateway gateway;
    private final ClusterEndpoints cluster;
    private final JetStreamEndpoints jetStream;
    private final AccountTraffic accounts;
    private final Supplier<@Nullable Monitoring> monitoring;

    /** {@code monitoring} supplies null if HTTP monitoring is off. */
    VarzEndpoint(
            Supplier<NodeConfig> config,
            Supplier<Instant> loadedAt,
            NodeFacts facts,
            Gateway gateway,
            ClusterEndpoints cluster,
            JetStreamEndpoints jetStream,
            AccountTraffic accounts,
            Supplier<@Nullable Monitoring> monitoring) {
        this.config = config;
        this.loadedAt = loadedAt;
        this.facts = facts;
        this.gateway = gateway;
        this.cluster = cluster;
        this.jetStream = jetStream;
        this.accounts = accounts;
        this.monitoring = monitoring;
    }

    void varz(Json json) {
        identity(json);
        limits(json);
        json.object("cluster", cluster::configured)
                .object("gateway", none -> {})
                .object(
                        "leaf",
                        leafs -> ListenerVarz.leafNodes(leafs, config.get(), gateway.port(ConnectionType.LEAFNODE)))
                .object("mqtt", none -> {})
                .object(
                        "websocket",
                        webSocket ->
                                ListenerVarz.webSocket(webSocket, config.get(), gateway.port(ConnectionType.WEBSOCKET)))
                .object("jetstream", jetStream::varz)
                .number(
                        "tls_timeout",
                        ListenerVarz.tlsTimeout(config.get().encryption().tls()))
                .number("write_deadline", config.get().limits().writeDeadline().toNanos())
                .textsIfAny("tags", config.get().jetStream().tags())
                .text("start", facts.startedAt().toString())
                .text("now", Instant.now().toString())
                .text("uptime", Uptime.of(Duration.between(facts.startedAt(), Instant.now())));
        process(json);
        traffic(json);
        Monitoring http = monitoring.get();
        json.number("subscriptions", gateway.router().subscriptionCount())
                .object("http_req_stats", stats -> {
                    if (http != null) {
                        http.requestCounts().forEach(stats::number);
                    }
                })
                .text("config_load_time", loadedAt.get().toString())
                .text("config_digest", config.get().files().digest())
                .text("system_account", config.get().authorization().systemAccount())
                .object(
                        "slow_consumer_stats",
                        stats -> byKind(
                                stats,
                                gateway.sessions().slowConsumers(),
                                cluster.totals().refused()))
                .object(
                        "stale_connection_stats",
                        stats -> byKind(stats, gateway.sessions().staleConnections(), 0));
    }

    private void identity(Json json) {
        ServerInfo info = gateway.sessions().info();
        Monitoring http = monitoring.get();
        NodeConfig.Encryption encryption = config.get().encryption();
        TlsSettings tls = encryption.tls();
        int httpPort = http == null ? 0 : http.port();
        NodeConfig.Listen listen = config.get().monitor();
        json.text("server_id", facts.serverId())
                .text("server_name", facts.serverName())
                .text("version", ApiLevel.SERVER_VERSION)
                .text("tidemark_version", Version.text())
                .number("proto", 1)
                .text("git_commit", info.identity().commit())
                .text("go", info.identity().runtime())
                .text("host", config.get().client().host())
                .number("port", info.listening().port())
                .flagIfAny(
                        "auth_required",
                        info.security().authRequired()
                                || !config.get().authorization().noAuthUser().isEmpty())
                .flagIfAny("tls_required", tls != null && !encryption.allowPlain())
                .flagIfAny("tls_verify", tls != null && tls.verify())
                .textsIfAny("connect_urls", info.cluster().connectUrls())
                .textsIfAny("ws_connect_urls", gateway.sessions().webSocketUrls())
                .text("http_host", listen == null ? "" : listen.host())
                .number("http_port", encryption.monitor() ? 0 : httpPort)
                .text("http_base_path", config.get().monitorBasePath())
                .number("https_port", encryption.monitor() ? httpPort : 0);
    }

    private void limits(Json json) {
        NodeConfig.Limits limits = config.get().limits();
        json.number("max_connections", limits.maxConnections())
                .numberIfAny("max_subscriptions", limits.maxSubscriptions())
                .number("ping_interval", limits.pingInterval().toNanos())
                .number("ping_max", limits.pingMax())
                .number(
                        "auth_timeout",
                        ListenerVarz.timeToConnect(
                                                config.get(),
                                                config.get().encryption().tls())
                                        .toNanos()
                                / NANOS)
                .number("max_control_line", limits.maxControlLine())
                .number("max_payload", limits.maxPayload())
                .number("max_pending", limits.maxPending());
    }

    private void process(Json json) {
        json.number("mem", ProcessUsage.memoryBytes())
                .number("cores", Runtime.getRuntime().availableProcessors())
                .number("gomaxprocs", Runtime.getRuntime().availableProcessors())
                .number("cpu", ProcessUsage.cpuPercent())
                .number("connections", gateway.sessions().count())
                .number("total_connections", gateway.sessions().totalCount())
                .number("routes", cluster.routeCount())
                .number("remotes", cluster.routeCount())
                .number("leafnodes", gateway.sessions().leafCount());
    }

    private void traffic(Json json) {
        SessionInfo.Traffic traffic = gateway.sessions().traffic();
        SessionInfo.Traffic all = withRoutes(traffic);
        json.number("in_msgs", all.messagesIn())
                .number("in_bytes", all.bytesIn())
                .number("in_client_msgs", traffic.messagesIn())
                .number("in_client_bytes", traffic.bytesIn())
                .number("out_msgs", all.messagesOut())
                .number("out_bytes", all.bytesOut())
                .number("out_client_msgs", traffic.messagesOut())
                .number("out_client_bytes", traffic.bytesOut())
                .number("slow_consumers", gateway.sessions().slowConsumers())
                .number("stale_connections", gateway.sessions().staleConnections())
                .number("stalled_clients", traffic.stalls())
                .number("tidemark_undelivered_msgs", gateway.router().undelivered());
    }

    private SessionInfo.Traffic withRoutes(SessionInfo.Traffic clients) {
        RouteTraffic.Totals routes = cluster.totals();
        return new SessionInfo.Traffic(
                clients.messagesIn() + routes.received().messages(),
                clients.bytesIn() + routes.received().bytes(),
                clients.messagesOut() + routes.sent().messages(),
                clients.bytesOut() + routes.sent().bytes(),
                clients.stalls());
    }

    private static void byKind(Json json, long clients, long routes) {
        json.number("clients", clients)
                .number("routes", routes)
                .number("gateways", 0)
                .number("leafs", 0);
    }

    /** {@code statsz}: the statistics that dashboards poll every few seconds. */
    public void statsz(Json json) {
        SessionInfo.Traffic traffic = gateway.sessions().traffic();
        SessionInfo.Traffic all = withRoutes(traffic);
        long active = accounts.now().values().stream()
                .filter(use -> use.connections() > 0)
                .count();
        json.text("start", facts.startedAt().toString())
                .number("mem", ProcessUsage.memoryBytes())
                .number("cores", Runtime.getRuntime().availableProcessors())
                .number("cpu", ProcessUsage.cpuPercent())
                .number("connections", gateway.sessions().count())
                .number("total_connections", gateway.sessions().totalCount())
                .number("active_accounts", active)
                .number("subscriptions", gateway.router().subscriptionCount())
                .object("sent", sent -> amount(sent, all.messagesOut(), all.bytesOut()))
                .object("sent_to_clients", sent -> amount(sent, traffic.messagesOut(), traffic.bytesOut()))
                .object("received", got -> amount(got, all.messagesIn(), all.bytesIn()))
                .object("received_from_clients", got -> amount(got, traffic.messagesIn(), traffic.bytesIn()))
                .number("slow_consumers", gateway.sessions().slowConsumers())
                .numberIfAny("stale_connections", gateway.sessions().staleConnections())
                .numberIfAny("stalled_clients", traffic.stalls())
                .number("active_servers", cluster.routeCount() + 1);
        cluster.statszRoutes(json);
        if (config.get().jetStream().enabled()) {
            json.object("jetstream", jetStream::varz);
        }
        json.number("gomaxprocs", Runtime.getRuntime().availableProcessors());
    }

    private static void amount(Json json, long messages, long bytes) {
        json.number("msgs", messages).number("bytes", bytes);
    }
}
