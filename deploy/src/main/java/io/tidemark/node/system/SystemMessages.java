package io.tidemark.node.system;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.gateway.json.api.SystemEventJson;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.AccountEndpoints;
import io.tidemark.node.monitor.AccountTraffic;
import io.tidemark.node.monitor.AccountTraffic.Use;
import io.tidemark.storage.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Builds and sends this node's messages in the system account. Each message carries the server's identity and a
 * sequence number. Any thread.
 */
final class SystemMessages {
    private static final int EVENT_ID_LENGTH = 22;

    private final Gateway gateway;
    private final ServerIdentity server;
    private final String account;
    private final Supplier<NodeConfig.JetStream> jetStream;
    private final AccountTraffic use;
    private final AtomicLong sequence = new AtomicLong();

    SystemMessages(
            Gateway gateway,
            ServerIdentity server,
            String account,
            Supplier<NodeConfig.JetStream> jetStream,
            AccountTraffic use) {
        this.gateway = gateway;
        this.server = server;
        this.account = account;
        this.jetStream = jetStream;
        this.use = use;
    }

    /** The system account. */
    String account() {
        return account;
    }

    String serverId() {
        return server.id();
    }

    String serverName() {
        return server.name();
    }

    String clusterName() {
        return server.clusterName();
    }

    /** Writes the fields that identify this server. */
    void server(Json json) {
        server.write(json, jetStream.get().enabled(), sequence.incrementAndGet(), nowNanos());
        json.textsIfAny("tags", jetStream.get().tags());
    }

    /** The minimal response: only this server's identity. */
    Bytes identity() {
        return Json.object(json ->
                json.text("name", server.name()).text("host", server.host()).text("id", server.id()));
    }

    /** Whether this server matches the request's filters. */
    boolean isMeant(Map<String, String> options, List<String> tags) {
        boolean isExact = options.getOrDefault("exact_match", "").equals("true");
        return fits(options.get("server_name"), server.name(), isExact)
                && fits(options.get("host"), server.host(), isExact)
                && fits(options.get("cluster"), server.clusterName(), isExact)
                && fits(options.get("domain"), server.domain(), true)
                && tags.stream().allMatch(tag -> jetStream.get().tags().contains(tag.toLowerCase(Locale.ROOT)));
    }

    private static boolean fits(@org.jspecify.annotations.Nullable String wanted, String is, boolean isExact) {
        return wanted == null || wanted.isEmpty() || (isExact ? is.equals(wanted) : is.contains(wanted));
    }

    void reply(String to, String subject, Bytes payload) {
        gateway.outbox().deliver(to, subject, null, subject, "", Bytes.EMPTY, payload);
    }

    /** Publishes in the system account, if a subscriber, a stream or an importing account would receive the message. */
    void publish(String subject, Supplier<Bytes> payload) {
        if (gateway.outbox().isTaken(account, subject)) {
            gateway.outbox().publish(account, subject, payload.get());
        }
    }

    Event event() {
        return new Event(RandomName.of(EVENT_ID_LENGTH), nowNanos(), server.domain());
    }

    /** The account's connection count on this node, as an event; empty if it has no connections. */
    Optional<Bytes> connections(String of) {
        Use counts = use.recent(of);
        return counts.connections() == 0 ? Optional.empty() : Optional.of(connections(of, counts));
    }

    Bytes connections(String of, Use counts) {
        return SystemEventJson.accountConnections(
                event(), this::server, json -> AccountEndpoints.counts(json, of, counts));
    }

    private static long nowNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }
}
