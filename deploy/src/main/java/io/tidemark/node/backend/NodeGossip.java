package io.tidemark.node.backend;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.storage.Bytes;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The state that a node shares with the other nodes about itself and its clients.
 *
 * @param number increases with each gossip message of one server id
 * @param webSocket host:port for WebSocket clients, or :port on the node's route host; empty for none
 * @param leafNodes the same for leaf nodes
 * @param connections the connection counts of accounts that have a limit, keyed as in {@code AccountConnections}
 */
public record NodeGossip(
        String node, String serverId, long number, String webSocket, String leafNodes, Map<String, Long> connections) {
    public Bytes encode() {
        return Json.object(json -> json.text("node", node)
                .text("server_id", serverId)
                .number("number", number)
                .text("websocket", webSocket)
                .textIfAny("leafnodes", leafNodes)
                .numberMapIfAny("connections", connections));
    }

    public static NodeGossip decode(Bytes encoded) {
        JsonObject json = JsonObject.read(encoded.toArray())
                .orElseThrow(() -> new IllegalArgumentException("a node's gossip isn't JSON"));
        JsonObject counts = json.object("connections");
        return new NodeGossip(
                json.text("node"),
                json.text("server_id"),
                json.number("number", 0),
                json.text("websocket"),
                json.text("leafnodes"),
                counts.names().stream()
                        .collect(Collectors.toMap(account -> account, account -> counts.number(account, 0))));
    }

    /**
     * The newer of two gossip messages from one node. They travel over two links, so {@code arrived} may be the older
     * one.
     */
    NodeGossip orNewer(NodeGossip arrived) {
        return serverId.equals(arrived.serverId) && number > arrived.number ? this : arrived;
    }
}
