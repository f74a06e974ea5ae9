package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.storage.Bytes;
import java.util.function.Consumer;

/** What a server tells the system account of its clients. */
public final class SystemEventJson {
    private static final String TYPE = "io.nats.server.advisory.v1.";

    private SystemEventJson() {}

    /** How a connection ended: what went through it, and why. */
    public record Ended(
            long stoppedAtNanos,
            long rttNanos,
            long messagesOut,
            long bytesOut,
            long messagesIn,
            long bytesIn,
            String reason) {}

    /** @param server writes the fields that name the server */
    public static Bytes connected(Event event, Consumer<Json> server, ClientView client, String clientType) {
        return Json.object(json -> begin(json, "client_connect", event, server)
                .object("client", fields -> writeClient(fields, client, clientType, 0, 0)));
    }

    /** A client's connection has ended, or the client couldn't log in. */
    public static Bytes disconnected(
            Event event, Consumer<Json> server, ClientView client, String clientType, Ended ended) {
        return Json.object(json -> begin(json, "client_disconnect", event, server)
                .object(
                        "client",
                        fields -> writeClient(fields, client, clientType, ended.rttNanos(), ended.stoppedAtNanos()))

                // Both as the client sees them.
                .object("sent", sent -> sent.number("msgs", ended.messagesIn()).number("bytes", ended.bytesIn()))
                .object(
                        "received",
                        got -> got.number("msgs", ended.messagesOut()).number("bytes", ended.bytesOut()))
                .text("reason", ended.reason()));
    }

    /** How many connections an account has; {@code counts} writes its fields. */
    public static Bytes accountConnections(Event event, Consumer<Json> server, Consumer<Json> counts) {
        return Json.object(json -> counts.accept(begin(json, "account_connections", event, server)));
    }

    private static Json begin(Json json, String type, Event event, Consumer<Json> server) {
        return json.text("type", TYPE + type)
                .text("id", event.id())
                .time("timestamp", event.timeNanos())
                .object("server", server);
    }

    private static void writeClient(
            Json json, ClientView client, String clientType, long rttNanos, long stoppedAtNanos) {
        json.time("start", client.startNanos())
                .textIfAny("host", client.host())
                .number("id", client.id())
                .text("acc", client.account())
                .textIfAny("user", client.user())
                .textIfAny("name", client.name())
                .textIfAny("lang", client.lang())
                .textIfAny("ver", client.version())
                .numberIfAny("rtt", rttNanos)
                .timeIfAny("stop", stoppedAtNanos)
                .text("name_tag", client.account())
                .text("kind", "Client")
                .text("client_type", clientType);
    }
}
