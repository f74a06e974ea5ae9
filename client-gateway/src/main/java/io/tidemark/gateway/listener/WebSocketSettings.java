package io.tidemark.gateway.listener;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a listener speaks WebSocket.
 *
 * @param sameOrigin pages of other hosts are refused
 * @param allowedOrigins pages that may connect, as {@code scheme://host[:port]}; empty for all
 * @param cookies where a page's credentials may be
 * @param headers that the answer to the handshake carries
 * @param authTimeout time to give credentials; null where it is the same as for others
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
