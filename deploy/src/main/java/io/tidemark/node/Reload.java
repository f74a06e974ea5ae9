package io.tidemark.node;

import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.NodeConfig.Limits;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.stream.model.config.StreamTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares two configurations for a reload: rejects changes that need a restart and lists the others. */
final class Reload {
    private final NodeConfig present;
    private final NodeConfig next;
    private final List<String> refused = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();

    private Reload(NodeConfig present, NodeConfig next) {
        this.present = present;
        this.next = next;
    }

    /**
     * Returns one line per changed setting. Throws a {@link ConfigException} that lists every change that needs a
     * restart; in that case nothing may be applied.
     */
    static List<String> changes(NodeConfig present, NodeConfig next) {
        Reload reload = new Reload(present, next);
        reload.refuseWhatNeedsARestart();
        if (!reload.refused.isEmpty()) {
            throw new ConfigException("config reload not supported for " + String.join("; ", reload.refused));
        }
        reload.listChanges();
        return reload.changes;
    }

    private void refuseWhatNeedsARestart() {
        fixed("ServerName", NodeConfig::serverName);
        fixed("Host", config -> config.client().host());
        fixed("Port", config -> config.client().port());
        fixed("HTTPPort", NodeConfig::monitor);
        fixed("HTTPBasePath", NodeConfig::monitorBasePath);
        fixed("HTTPSPort", config -> config.encryption().monitor());

        fixed("Websocket", Reload::webSocketListener);
        fixed("LeafNode", Reload::leafNodeListener);
        fixed("SystemAccount", config -> config.authorization().systemAccount());
        fixed("TrustedOperators", Reload::trust);
        fixed(
                "Cluster",
                config -> config.cluster() == null && !config.clusterName().isEmpty()
                        ? config.clusterName()
                        : fixedOfCluster(config));
        fixed("Cluster.Routes (hosts that TLS without ca_file trusts)", Reload::trustedHosts);
        fixed("JsAccDefaultDomain", NodeConfig::defaultDomains);
        fixed("JetStream", Reload::fixedOfStore);
        onlyRaised(
                "JetStreamMaxMemory",
                present.jetStream().maxMemory(),
                next.jetStream().maxMemory());
        onlyRaised(
                "JetStreamMaxStore",
                present.jetStream().maxFile(),
                next.jetStream().maxFile());
    }

    /**
     * Allows only an increase, because streams may have reserved all of the old limit. An unset limit (-1) depends on
     * the machine, so it can't be compared.
     */
    private void onlyRaised(String field, long old, long wanted) {
        if (wanted != old && (old < 0 || wanted < old)) {
            refused.add(field + ": old=" + old + ", new=" + wanted);
        }
    }

    private static NodeConfig.JetStream fixedOfStore(NodeConfig config) {
        NodeConfig.JetStream all = config.jetStream();
        return new NodeConfig.JetStream(
                all.enabled(),
                all.storeDirectory(),
                all.temporaryStore(),
                -1,
                -1,
                all.strict(),
                all.maxAckPending(),
                all.maxRequestBatch(),
                all.duplicateWindow(),
                all.domain(),
                List.of(),
                all.uniqueTag(),
                all.maxBufferedMessages(),
                all.maxBufferedBytes(),
                all.maxRequests(),
                0);
    }

    /** The operators and their resolver, without the settings for individual accounts. */
    private static NodeConfig.@Nullable Operators trust(NodeConfig config) {
        NodeConfig.Operators all = config.operators();
        return all == null
                ? null
                : new NodeConfig.Operators(all.tokens(), all.keys(), all.resolver(), Map.of(), Set.of(), "");
    }

    private static NodeConfig.@Nullable Cluster fixedOfCluster(NodeConfig config) {
        NodeConfig.Cluster all = config.cluster();
        return all == null
                ? null
                : new NodeConfig.Cluster(
                        all.name(),
                        all.listen(),
                        all.advertise(),
                        List.of(),
                        all.raftPort(),
                        all.initialMembers(),
                        true,
                        all.credentials().stream().distinct().toList(),
                        all.tls());
    }

    private static Set<String> trustedHosts(NodeConfig config) {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster != null && cluster.tls() != null && cluster.tls().trustsPublicCertificates()
                ? cluster.routeHosts()
                : Set.of();
    }

    private static List<LeafRemote> remotes(NodeConfig config) {
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        return leafNodes == null ? List.of() : leafNodes.remotes();
    }

    private static @Nullable Listen leafNodeListener(NodeConfig config) {
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        return leafNodes == null ? null : leafNodes.listen();
    }

    private static @Nullable Listen webSocketListener(NodeConfig config) {
        NodeConfig.WebSocket webSocket = config.webSocket();
        return webSocket == null ? null : webSocket.listen();
    }

    private void fixed(String field, Function<NodeConfig, @Nullable Object> value) {
        Object old = value.apply(present);
        Object wanted = value.apply(next);
        if (!Objects.equals(old, wanted)) {
            refused.add(field + ": old=" + old + ", new=" + wanted);
        }
    }

    private void listChanges() {
        changed("debug", config -> config.logging().debug());
        changed("trace", config -> config.logging().trace());
        changed("logtime", config -> config.logging().time());
        changed("log_file", config -> config.logging().file());
        changed("logfile_size_limit", config -> config.logging().rotation().sizeLimitBytes());
        changed("logfile_max_num", config -> config.logging().rotation().maxFiles());
        changed(
                "syslog",
                config -> config.logging().syslog() == null
                        ? "off"
                        : config.logging().syslog().address());
        changed("proxy_protocol", config -> config.protocol().proxyHeader());
        changed("no_header_support", config -> !config.protocol().headers());
        changed("default_max_consumers", config -> config.jetStream().defaultMaxConsumers());
        limit("max_control_line", Limits::maxControlLine);
        limit("max_payload", Limits::maxPayload);
        limit("max_pending", Limits::maxPending);
        limit("max_connections", Limits::maxConnections);
        limit("max_subscriptions", Limits::maxSubscriptions);
        limit("max_sub_tokens", Limits::maxSubTokens);
        limit("ping_interval", Limits::pingInterval);
        limit("ping_max", Limits::pingMax);
        limit("write_deadline", Limits::writeDeadline);
        limit("lame_duck_duration", Limits::lameDuckDuration);
        limit("lame_duck_grace_period", Limits::lameDuckGrace);
        changed("http_authorization", NodeConfig::monitorUsers);
        changed("authorization timeout", config -> config.authorization().timeout());
        changed(
                "cluster routes",
                config ->
                        config.cluster() == null ? List.of() : config.cluster().routes());
        changed("max_memory_store", config -> config.jetStream().maxMemory());
        changed("max_file_store", config -> config.jetStream().maxFile());
        changed("server_tags", config -> config.jetStream().tags());
        changed(
                "templates",
                config -> config.templates().all().stream()
                        .map(StreamTemplate::name)
                        .toList());
        changed("client_advertise", NodeConfig::clientAdvertise);
        changed(
                "cluster no_advertise",
                config -> config.cluster() != null && !config.cluster().advertiseClients());
        if (!remotes(present).equals(remotes(next))) {
            changes.add("leafnode remotes = "
                    + remotes(next).stream().map(LeafRemote::hubs).toList());
        }
        changes.add("authorization users");
        changes.add("accounts");
        if (next.encryption().tls() != null || present.encryption().tls() != null) {
            changes.add("tls = " + (next.encryption().tls() == null ? "disabled" : "enabled"));
        }
        if (next.webSocket() != null) {
            changes.add("websocket");
        }
    }

    private void limit(String name, Function<Limits, Object> value) {
        changed(name, config -> value.apply(config.limits()));
    }

    private void changed(String name, Function<NodeConfig, @Nullable Object> value) {
        Object wanted = value.apply(next);
        if (!Objects.equals(value.apply(present), wanted)) {
            changes.add(name + " = " + (wanted instanceof Duration time ? time.toMillis() / 1000.0 + "s" : wanted));
        }
    }
}
