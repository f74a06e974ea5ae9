package io.tidemark.node.monitor;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.json.Json;
import io.tidemark.node.access.AccessControl;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.Monitoring.Result;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.Version;
import io.tidemark.storage.Bytes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All monitoring endpoints, with nats-server's fields. They are served over HTTP and to requests in the system account.
 */
public final class MonitoringEndpoints {
    private final Map<String, MonitoringResponse> endpoints = new LinkedHashMap<>();
    private final VarzEndpoint node;
    private final AccountEndpoints accounts;
    private final JetStreamEndpoints jetStream;
    private final HealthEndpoint health;
    private final RaftEndpoint raft;

    /**
     * {@code configured} supplies the current configuration; {@code monitoring} supplies null if HTTP monitoring is
     * off.
     */
    public MonitoringEndpoints(
            Supplier<NodeConfig> configured,
            Supplier<Instant> loadedAt,
            NodeFacts facts,
            Gateway gateway,
            AccessControl access,
            AccountTraffic use,
            Supplier<@Nullable Backend> backend,
            Supplier<@Nullable Monitoring> monitoring) {
        NodeConfig config = configured.get();
        ClusterEndpoints cluster = new ClusterEndpoints(configured, facts, backend);
        ConnectionEndpoints connections = new ConnectionEndpoints(facts, gateway);
        jetStream = new JetStreamEndpoints(configured, facts, backend);
        node = new VarzEndpoint(configured, loadedAt, facts, gateway, cluster, jetStream, use, monitoring);
        accounts = new AccountEndpoints(configured, facts, use, gateway, access);
        health = new HealthEndpoint(backend);
        raft = new RaftEndpoint(config, facts, backend);
        endpoints.put("varz", (json, query) -> node.varz(json));
        endpoints.put("jsz", jetStream::jsz);
        endpoints.put("connz", connections::connz);
        endpoints.put("accountz", accounts::accountz);
        endpoints.put("accstatz", accounts::accstatz);
        endpoints.put("subsz", connections::subsz);
        endpoints.put("routez", (json, query) -> cluster.routez(json));
        endpoints.put("leafz", new LeafEndpoint(facts, gateway.sessions())::leafz);
        endpoints.put("gatewayz", (json, query) -> cluster.gatewayz(json));
    }

    /** {@code /varz} waits for {@code opened}, because scripts connect as soon as that endpoint responds. */
    public void register(Monitoring monitoring, CompletableFuture<?> opened) {
        monitoring.add("/", query -> new Result(200, "text/html; charset=utf-8", index()));
        endpoints.forEach((name, page) ->
                monitoring.add("/" + name, query -> Result.json(Json.pretty(json -> page.write(json, query)))));
        monitoring.hold("/varz", opened);
        MonitoringResponse subscriptions = page("subsz");
        monitoring.add("/subscriptionsz", query -> Result.json(Json.pretty(json -> subscriptions.write(json, query))));
        monitoring.add("/raftz", raft::answer);
        monitoring.add("/stacksz", query -> StacksEndpoint.answer());
        monitoring.add("/healthz", health::answer);
    }

    /** The endpoint with this lower-case name, for system account requests; null if there is none. */
    public @Nullable MonitoringResponse find(String name) {
        return switch (name) {
            case "raftz" -> raft;
            case "healthz" -> health;
            default -> endpoints.get(name);
        };
    }

    private MonitoringResponse page(String name) {
        MonitoringResponse page = endpoints.get(name);
        if (page == null) {
            throw new IllegalArgumentException("no page " + name);
        }
        return page;
    }

    public VarzEndpoint node() {
        return node;
    }

    public AccountEndpoints accounts() {
        return accounts;
    }

    public JetStreamEndpoints jetStream() {
        return jetStream;
    }

    private Bytes index() {
        StringBuilder html = new StringBuilder("<html lang=\"en\"><head><title>Tidemark ")
                .append(Version.text())
                .append("</title></head><body>\n");
        for (String name : endpoints.keySet()) {
            link(html, name);
        }
        link(html, "raftz");
        link(html, "healthz");
        return Bytes.utf8(html.append("</body></html>\n").toString());
    }

    private static void link(StringBuilder html, String name) {
        html.append("<a href=\"").append(name).append("\">").append(name).append("</a><br>\n");
    }
}
