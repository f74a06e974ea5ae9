package io.tidemark.node.monitor;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.json.Json;
import io.tidemark.node.access.AccessControl;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.Monitoring.Answer;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.Version;
import io.tidemark.storage.Bytes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All monitoring pages, with nats-server's fields: shown over HTTP, and to requests in the system account. */
public final class MonitoringEndpoints {
    private final Map<String, MonitoringResponse> pages = new LinkedHashMap<>();
    private final VarzEndpoint node;
    private final AccountEndpoints accounts;
    private final JetStreamEndpoints jetStream;
    private final HealthEndpoint health;
    private final RaftEndpoint raft;

    /**
     * {@code configured} gives the configuration as it is now, {@code monitoring} null where nothing is shown over HTTP.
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
        pages.put("varz", (json, query) -> node.varz(json));
        pages.put("jsz", jetStream::jsz);
        pages.put("connz", connections::connz);
        pages.put("accountz", accounts::accountz);
        pages.put("accstatz", accounts::accstatz);
        pages.put("subsz", connections::subsz);
        pages.put("routez", (json, query) -> cluster.routez(json));
        pages.put("leafz", new LeafEndpoint(facts, gateway.sessions())::leafz);
        pages.put("gatewayz", (json, query) -> cluster.gatewayz(json));
    }

    /** {@code /varz} waits for {@code opened}: scripts connect as soon as that page answers. */
    public void register(Monitoring monitoring, CompletableFuture<?> opened) {
        monitoring.add("/", query -> new Answer(200, "text/html; charset=utf-8", index()));
        pages.forEach((name, page) ->
                monitoring.add("/" + name, query -> Answer.json(Json.pretty(json -> page.write(json, query)))));
        monitoring.hold("/varz", opened);
        MonitoringResponse subscriptions = page("subsz");
        monitoring.add("/subscriptionsz", query -> Answer.json(Json.pretty(json -> subscriptions.write(json, query))));
        monitoring.add("/raftz", raft::answer);
        monitoring.add("/stacksz", query -> StacksEndpoint.answer());
        monitoring.add("/healthz", health::answer);
    }

    /** The page of that name in small letters, as the system account shows it; null where there is none. */
    public @Nullable MonitoringResponse find(String name) {
        return switch (name) {
            case "raftz" -> raft;
            case "healthz" -> health;
            default -> pages.get(name);
        };
    }

    private MonitoringResponse page(String name) {
        MonitoringResponse page = pages.get(name);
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
        for (String name : pages.keySet()) {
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
