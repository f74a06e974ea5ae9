package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.storage.Bytes;
import java.util.function.Consumer;

/** Writes the client connection events that a server publishes in the system account. */
public final class SystemEventJson {
    private static final String TYPE = "io.nats.server.advisory.v1.";

    private SystemEventJson() {}

    /** The traffic statistics of a closed connection, and the reason why it was closed. */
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

    /** A client has disconnected or failed to authenticate. */
    public static Bytes disconnected(
            Event event, Consumer<Json> server, ClientView client, String clientType, Ended ended) {
        return Json.object(json -> begin(json, "client_disconnect", event, server)
                .object(
                        "client",
                        fields -> writeClient(fields, client, clientType, ended.rttNanos(), ended.stoppedAtNanos()))

                // "sent" and "received" are from the client's point of view.
                .object("sent", sent -> sent.number("msgs", ended.messagesIn()).number("bytes", ended.bytesIn()))
                .object(
                        "received",
                        got -> got.number("msgs", ended.messagesOut()).number("bytes", ended.bytesOut()))
                .text("reason", ended.reason()));
    }

    /** An account's connection counts; {@code counts} writes the fields. */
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
