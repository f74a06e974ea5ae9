package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.node.config.NodeConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Writes the settings of the leaf node and WebSocket listeners for {@code /varz}. */
final class ListenerVarz {
    private static final double NANOS = 1e9;
    /** The default, which is omitted from the output. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration TLS_TIMEOUT = Duration.ofSeconds(2);

    private ListenerVarz() {}

    static void leafNodes(Json json, NodeConfig config, int port) {
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        if (leafNodes == null) {
            return;
        }
        NodeConfig.Listen listen = leafNodes.listen();
        TlsSettings tls = leafNodes.tls();
        if (listen != null) {
            json.text("host", listen.host())
                    .number("port", port)
                    .number("auth_timeout", seconds(timeToConnect(config, tls)))
                    .number("tls_timeout", tlsTimeout(tls))
                    .flagIfAny("tls_required", tls != null)
                    .flagIfAny("tls_verify", tls != null && tls.verify());
        }
        if (!leafNodes.remotes().isEmpty()) {
            json.objects("remotes", leafNodes.remotes(), ListenerVarz::remote);
        }
    }

    private static void remote(Json json, LeafRemote remote) {
        json.textIfAny("local_account", remote.account())
                .textsIfAny("urls", remote.hubs().stream().map(Hub::toString).toList());
        if (!remote.denyImports().isEmpty() || !remote.denyExports().isEmpty()) {
            json.object(
                    "deny",
                    deny -> deny.textsIfAny("exports", remote.denyExports())
                            .textsIfAny("imports", remote.denyImports()));
        }
    }

    static void webSocket(Json json, NodeConfig config, int port) {
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket == null) {
            return;
        }
        WebSocketSettings settings = webSocket.settings();
        Duration timeToConnect = settings.authTimeout();
        json.text("host", webSocket.listen().host())
                .number("port", port)
                .textIfAny("advertise", webSocket.advertise())
                .textIfAny("no_auth_user", webSocket.users().noAuthUser())
                .textIfAny("jwt_cookie", settings.cookies().jwt())
                .numberIfAny(
                        "handshake_timeout",
                        settings.handshakeTimeout().equals(HANDSHAKE_TIMEOUT)
                                ? 0
                                : settings.handshakeTimeout().toNanos());
        if (timeToConnect != null) {
            json.number("auth_timeout", seconds(timeToConnect));
        }
        json.flagIfAny("no_tls", webSocket.tls() == null)
                .flagIfAny("same_origin", settings.sameOrigin())
                .textsIfAny("allowed_origins", settings.allowedOrigins())
                .flagIfAny("compression", settings.compression());
    }

    /** The authentication timeout, extended if necessary to allow for the TLS handshake. */
    static Duration timeToConnect(NodeConfig config, @Nullable TlsSettings tls) {
        Duration configured = config.authorization().timeout();
        Duration handshake = tls == null ? Duration.ZERO : tls.timeout().plusSeconds(1);
        return handshake.compareTo(configured) > 0 ? handshake : configured;
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS;
    }

    /** The TLS handshake timeout in seconds. */
    static double tlsTimeout(@Nullable TlsSettings tls) {
        return seconds(tls == null ? TLS_TIMEOUT : tls.timeout());
    }
}
