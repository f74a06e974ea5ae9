package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.route.RouteTraffic;
import io.tidemark.gateway.route.Routes;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.NodeFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The endpoints for other servers: {@code /routez}, and {@code /gatewayz}, which is always empty. */
final class ClusterEndpoints {
    private final Supplier<NodeConfig> config;
    private final NodeFacts facts;
    private final Supplier<@Nullable Backend> backend;

    ClusterEndpoints(Supplier<NodeConfig> config, NodeFacts facts, Supplier<@Nullable Backend> backend) {
        this.config = config;
        this.facts = facts;
        this.backend = backend;
    }

    /** The nodes that this one is linked to, by name. */
    private List<Announcement> neighbours() {
        Backend behind = backend.get();
        return behind == null
                ? List.of()
                : behind.routes()
                        .map(routes -> routes.present().stream()
                                .sorted(Comparator.comparing(
                                        neighbour -> neighbour.id().node()))
                                .toList())
                        .orElse(List.of());
    }

    int routeCount() {
        return neighbours().size();
    }

    /** The {@code cluster} field of {@code /varz}. */
    void configured(Json json) {
        NodeConfig.Cluster cluster = config.get().cluster();
        if (cluster != null) {
            json.text("name", cluster.name())
                    .text("addr", cluster.listen().host())
                    .number("cluster_port", cluster.listen().port())
                    .textsIfAny("urls", cluster.routes())
                    .flagIfAny("tls_required", cluster.tls() != null)
                    .flagIfAny("tls_verify", cluster.tls() != null);
        }
    }

    void routez(Json json) {
        List<Announcement> neighbours = neighbours();
        json.text("server_id", facts.serverId())
                .text("server_name", facts.serverName())
                .text("now", Instant.now().toString())
                .number("num_routes", neighbours.size())
                .objects("routes", neighbours, (route, neighbour) -> {
                    String address = neighbour.routeAddress();
                    int colon = address.lastIndexOf(':');
                    String name = neighbour.id().node();
                    route.number("rid", neighbours.indexOf(neighbour) + 1)
                            .text("remote_id", serverId(name))
                            .text("remote_name", name)
                            .flag("did_solicit", true)
                            .flag("is_configured", isConfigured(address))
                            .text("ip", colon < 0 ? address : address.substring(0, colon))
                            .number("port", colon < 0 ? 0 : Integer.parseInt(address.substring(colon + 1)));
                    traffic(neighbour).ifPresent(traffic -> write(route, traffic));
                });
    }

    /** Falls back to the hash of the node's name if its server id hasn't arrived by gossip yet. */
    private String serverId(String node) {
        return Optional.ofNullable(backend.get())
                .flatMap(Backend::gossipExchange)
                .flatMap(gossipExchange -> gossipExchange.serverId(node))
                .orElseGet(() -> NodeFacts.hash(node));
    }

    RouteTraffic.Totals totals() {
        return Optional.ofNullable(backend.get())
                .flatMap(Backend::routes)
                .map(Routes::totals)
                .orElse(RouteTraffic.Totals.NONE);
    }

    private Optional<RouteTraffic> traffic(Announcement neighbour) {
        return Optional.ofNullable(backend.get()).flatMap(Backend::routes).flatMap(routes -> routes.traffic(neighbour));
    }

    private static void write(Json route, RouteTraffic traffic) {
        Instant now = Instant.now();
        route.text("start", traffic.start().toString())
                .text("last_activity", now.minus(traffic.idle()).toString())
                .textIfAny("rtt", traffic.rttNanos() == 0 ? "" : traffic.rttNanos() / 1000 + "µs")
                .text("uptime", Uptime.of(Duration.between(traffic.start(), now)))
                .text("idle", Uptime.of(traffic.idle()))
                .number("pending_size", traffic.pendingBytes())
                .number("in_msgs", traffic.received().messages())
                .number("out_msgs", traffic.sent().messages())
                .number("in_bytes", traffic.received().bytes())
                .number("out_bytes", traffic.sent().bytes())
                .number("subscriptions", traffic.subscriptions());
    }

    private static void write(Json json, RouteTraffic.Amount amount) {
        json.number("msgs", amount.messages()).number("bytes", amount.bytes());
    }

    private boolean isConfigured(String address) {
        NodeConfig.Cluster cluster = config.get().cluster();
        return cluster != null && cluster.routes().stream().anyMatch(route -> route.endsWith(address));
    }

    /** The {@code routes} field of a STATSZ event: the linked nodes, numbered. */
    void statszRoutes(Json json) {
        List<Announcement> neighbours = neighbours();
        if (!neighbours.isEmpty()) {
            json.objects("routes", neighbours, (route, neighbour) -> {
                route.number("rid", neighbours.indexOf(neighbour) + 1)
                        .text("name", neighbour.id().node());
                traffic(neighbour)
                        .ifPresent(traffic -> route.object("sent", sent -> write(sent, traffic.sent()))
                                .object("received", received -> write(received, traffic.received()))
                                .number("pending", traffic.pendingBytes()));
            });
        }
    }

    void gatewayz(Json json) {
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .object("outbound_gateways", none -> {})
                .object("inbound_gateways", none -> {});
    }
}
