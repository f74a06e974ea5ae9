package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.listener.WebSocketSettings.Cookies;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.TlsKeys.TlsDraft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code websocket} block. */
final class WebSocketKeys {
    private WebSocketKeys() {}

    /** The values read from the block. */
    static final class WebSocketDraft {
        Listen listen = new Listen("0.0.0.0", 0);
        String advertise = "";
        boolean noTls;

        @Nullable
        TlsDraft tls;

        boolean compression;
        boolean sameOrigin;
        final List<String> allowedOrigins = new ArrayList<>();
        String userCookie = "";
        String passwordCookie = "";
        String tokenCookie = "";
        String jwtCookie = "";
        final Map<String, String> headers = new LinkedHashMap<>();
        Duration handshakeTimeout = Duration.ofSeconds(2);
        String user = "";
        String password = "";
        String token = "";
        String noAuthUser = "";

        @Nullable
        Duration authTimeout;

        NodeConfig.@Nullable WebSocket config() {
            if (listen.port() == 0) {
                return null;
            }
            return new NodeConfig.WebSocket(
                    listen,
                    advertise,
                    tls == null ? null : tls.settings(),
                    new WebSocketSettings(
                            compression,
                            sameOrigin,
                            allowedOrigins,
                            new Cookies(userCookie, passwordCookie, tokenCookie, jwtCookie),
                            headers,
                            handshakeTimeout,
                            authTimeout),
                    new NodeConfig.ListenerUsers(user, password, token, noAuthUser));
        }
    }

    static ConfigSection<WebSocketDraft> block() {
        return new ConfigSection<>(
                "websocket",
                List.of(
                        used(
                                "listen",
                                "off",
                                "Host and port for WebSocket clients.",
                                (draft, value) -> draft.listen = Addresses.read(value, draft.listen.host())),
                        used(
                                "host/net",
                                "0.0.0.0",
                                "Host for WebSocket clients.",
                                (draft, value) -> draft.listen = new Listen(value.text(), draft.listen.port())),
                        used(
                                "port",
                                "off",
                                "Port for WebSocket clients; -1 selects a free port.",
                                (draft, value) -> draft.listen = new Listen(draft.listen.host(), value.count())),
                        used(
                                "advertise",
                                "",
                                "Address (`host:port`) advertised to WebSocket clients.",
                                (draft, value) -> draft.advertise = value.word()),
                        used(
                                "no_tls",
                                "false",
                                "Must be true to run the listener without a `tls` block.",
                                (draft, value) -> draft.noTls = value.flag()),
                        used(
                                "tls",
                                "",
                                "Same keys as the top-level `tls` block. The TLS handshake always comes first.",
                                (draft, value) -> draft.tls = TlsKeys.read(value)),
                        used(
                                "compress/compression",
                                "false",
                                "Compress messages for clients that support compression.",
                                (draft, value) -> draft.compression = value.flag()),
                        used(
                                "same_origin",
                                "false",
                                "Reject requests whose Origin header doesn't match the requested host and port.",
                                (draft, value) -> draft.sameOrigin = value.flag()),
                        used(
                                "allowed_origins/allowed_origin/allow_origins/allow_origin/origins/origin",
                                "all",
                                "Origins from which browsers may connect, each as `scheme://host[:port]`.",
                                (draft, value) -> value.list().forEach(cell -> draft.allowedOrigins.add(origin(cell)))),
                        used(
                                "user_cookie",
                                "",
                                "Name of the cookie that holds the user name.",
                                (draft, value) -> draft.userCookie = value.word()),
                        used(
                                "pass_cookie",
                                "",
                                "Name of the cookie that holds the password.",
                                (draft, value) -> draft.passwordCookie = value.word()),
                        used(
                                "token_cookie",
                                "",
                                "Name of the cookie that holds the token.",
                                (draft, value) -> draft.tokenCookie = value.word()),
                        used(
                                "jwt_cookie",
                                "",
                                "Name of the cookie that holds the user JWT.",
                                (draft, value) -> draft.jwtCookie = value.word()),
                        used(
                                "headers",
                                "",
                                "Extra HTTP headers for the response to the WebSocket handshake.",
                                (draft, value) -> draft.headers.putAll(value.words())),
                        used(
                                "handshake_timeout",
                                "2s",
                                "Timeout for the client's HTTP upgrade request.",
                                (draft, value) -> draft.handshakeTimeout = AuthorizationKeys.seconds(value)),
                        ignored("ping_interval", ""),
                        used(
                                "authorization/authentication",
                                "as others",
                                "Authentication for WebSocket clients only: `user` and `password`, or"
                                        + " `token`, and a `timeout`.",
                                (draft, value) -> authorization().read(value, draft)),
                        used(
                                "no_auth_user",
                                "",
                                "Configured user assigned to WebSocket clients that present no credentials.",
                                (draft, value) -> draft.noAuthUser = value.word())));
    }

    private static ConfigSection<WebSocketDraft> authorization() {
        return new ConfigSection<>(
                "websocket.authorization",
                List.of(
                        used("user/username", "", "", (draft, value) -> draft.user = value.word()),
                        used("pass/password", "", "", (draft, value) -> draft.password = value.secret()),
                        used("token", "", "", (draft, value) -> draft.token = value.secret()),
                        used(
                                "timeout",
                                "",
                                "",
                                (draft, value) -> draft.authTimeout = AuthorizationKeys.seconds(value))));
    }

    private static String origin(Cell cell) {
        String origin = cell.word();
        if (!origin.matches("[a-zA-Z]+://[^/]+/?")) {
            throw cell.problems().at(cell.place(), "unable to parse allowed origin \"" + origin + "\"");
        }
        return origin;
    }
}
