package io.tidemark.gateway.json.protocol;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.LeafHello.Subjects;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.storage.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The INFO and CONNECT messages of the leaf node handshake. */
public final class LeafJson {
    /** The server-to-server protocol version; 3 means that message traces are propagated. */
    private static final int PROTOCOL = 3;

    private LeafJson() {}

    /**
     * Writes the argument of INFO: the initial one, an update or, if {@code bound} has an account, the response to CONNECT.
     */
    public static String info(ServerInfo info, LeafHello.Offer offer, LeafHello.Bound bound) {
        return Json.object(json -> {
                    json.text("server_id", info.identity().serverId())
                            .text("server_name", info.identity().serverName())
                            .text("version", info.identity().version())
                            .number("proto", PROTOCOL)
                            .text("go", info.identity().runtime())
                            .text("host", info.listening().host())
                            .number("port", info.listening().port())
                            .flag("headers", true)
                            .flag("auth_required", true)
                            .flagIfAny(
                                    "tls_required", info.security().transport().tlsRequired())
                            .flagIfAny("tls_verify", info.security().transport().tlsVerify())
                            .number("max_payload", info.maxPayload())
                            .flagIfAny("jetstream", info.cluster().jetStream())
                            .number("client_id", info.client().id())
                            .textIfAny("nonce", info.security().nonce())
                            .textIfAny("cluster", info.cluster().name())
                            .textIfAny("domain", info.cluster().domain())
                            .flag("info_on_connect", true)
                            // Older leaf nodes recognize the listener by this field, so it is written even if empty.
                            .texts("leafnode_urls", offer.urls())
                            .textsIfAny("ws_connect_urls", offer.webSocketUrls())
                            .text("compression", offer.compression().text())
                            .number("api_lvl", ServerInfo.API_LEVEL);
                    if (!bound.account().isEmpty()) {
                        json.flag("connect_info", true).text("remote_account", bound.account());
                        subjects(json, "import", bound.receives());
                        subjects(json, "export", bound.sends());
                    }
                })
                .utf8();
    }

    private static void subjects(Json json, String name, Subjects subjects) {
        if (!subjects.allow().isEmpty() || !subjects.deny().isEmpty()) {
            json.object(
                    name, lists -> lists.textsIfAny("allow", subjects.allow()).textsIfAny("deny", subjects.deny()));
        }
    }

    /**
     * Writes the argument of CONNECT when this node is the leaf.
     *
     * @param denied the subjects that this node doesn't want to receive
     * @param options writes the credentials and the options of the remote
     */
    public static String connect(ServerInfo info, String account, List<String> denied, Consumer<Json> options) {
        return Json.object(json -> {
                    options.accept(json);
                    json.text("version", info.identity().version())
                            .text("server_id", info.identity().serverId())
                            .textIfAny("domain", info.cluster().domain())
                            .text("name", info.identity().serverName())
                            .textIfAny("cluster", info.cluster().name())
                            .flag("headers", true)
                            .flagIfAny("jetstream", info.cluster().jetStream())
                            .textsIfAny("deny_pub", denied)
                            .text("remote_account", account)
                            .number("protocol", PROTOCOL);
                })
                .utf8();
    }

    /** Parses a CONNECT or INFO. Returns empty if it isn't a JSON object. */
    public static Optional<LeafHello> read(Bytes text) {
        return JsonObject.read(text.toArray())
                .map(json -> new LeafHello(
                        json.text("server_name").isEmpty() ? json.text("name") : json.text("server_name"),
                        json.text("version"),
                        json.text("cluster"),
                        json.text("domain"),
                        json.flag("is_hub"),
                        json.text("lang"),
                        json.text("nonce"),
                        json.flag("tls_required"),
                        json.flag("info_on_connect"),
                        json.flag("connect_info"),
                        json.fields().containsKey("leafnode_urls"),
                        new LeafHello.Offer(
                                json.texts("leafnode_urls"),
                                json.texts("ws_connect_urls"),
                                LeafCompression.Mode.of(json.text("compression"))
                                        .orElse(LeafCompression.Mode.OFF)),
                        json.flag("isolate"),
                        json.texts("deny_pub"),
                        new LeafHello.Bound(
                                json.text("remote_account"),
                                subjects(json.object("import")),
                                subjects(json.object("export")))));
    }

    /** Reduces a leaf's CONNECT to the fields that a client's CONNECT also has. */
    public static Bytes credentials(Bytes connect) {
        JsonObject received = JsonObject.read(connect.toArray()).orElse(JsonObject.EMPTY);
        return Json.object(json -> {
            json.flag("verbose", false).flag("pedantic", false).flag("headers", true);
            for (String name : List.of("user", "pass", "auth_token", "jwt", "nkey", "sig", "name", "version")) {
                json.textIfAny(name, received.text(name));
            }
        });
    }

    private static Subjects subjects(JsonObject json) {
        return new Subjects(json.texts("allow"), json.texts("deny"));
    }
}
