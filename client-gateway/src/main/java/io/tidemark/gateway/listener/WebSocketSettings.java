package io.tidemark.gateway.listener;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket settings of a listener.
 *
 * @param sameOrigin whether pages from other hosts are refused
 * @param allowedOrigins the origins that may connect, as {@code scheme://host[:port]}; empty for all
 * @param cookies the cookies that may carry credentials
 * @param headers extra headers for the handshake response
 * @param authTimeout the authentication timeout; null to use that of other clients
 */
public record WebSocketSettings(
        boolean compression,
        boolean sameOrigin,
        List<String> allowedOrigins,
        Cookies cookies,
        Map<String, String> headers,
        Duration handshakeTimeout,
        @Nullable Duration authTimeout) {
    public WebSocketSettings {
        allowedOrigins = List.copyOf(allowedOrigins);
        headers = Map.copyOf(headers);
    }

    /** Names of cookies; empty for none. */
    public record Cookies(String user, String password, String token, String jwt) {}
}
