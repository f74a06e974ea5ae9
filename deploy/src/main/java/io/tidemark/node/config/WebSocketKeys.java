package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.listener.WebSocketSettings.Cookies;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.TlsKeys.TlsDraft;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code websocket} block. */
final class WebSocketKeys {
    private WebSocketKeys() {}

    /** What the block says. */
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
                                "Host for them.",
                                (draft, value) -> draft.listen = new Listen(value.text(), draft.listen.port())),
                        used(
                                "port",
                                "off",
                                "Port for them; -1 takes a free one.",
                                (draft, value) -> draft.listen = new Listen(draft.listen.host(), value.count())),
                        used(
                                "advertise",
                                "",
                                "host:port told to these clients.",
                                (draft, value) -> draft.advertise = value.word()),
                        used(
                                "no_tls",
                                "false",
                                "Needed to do without `tls`.",
                                (draft, value) -> draft.noTls = value.flag()),
                        used(
                                "tls",
                                "",
                                "As the top level's; the handshake comes first.",
                                (draft, value) -> draft.tls = TlsKeys.read(value)),
                        used(
                                "compress/compression",
                                "false",
                                "Compress messages for clients that can read it.",
                                (draft, value) -> draft.compression = value.flag()),
                        used(
                                "same_origin",
                                "false",
                                "Refuse pages of other hosts.",
                                (draft, value) -> draft.sameOrigin = value.flag()),
                        used(
                                "allowed_origins/allowed_origin/allow_origins/allow_origin/origins/origin",
                                "all",
                                "Pages that may connect: `scheme://host[:port]`.",
                                (draft, value) -> value.list().forEach(cell -> draft.allowedOrigins.add(origin(cell)))),
                        used(
                                "user_cookie",
                                "",
                                "The cookie that holds the user.",
                                (draft, value) -> draft.userCookie = value.word()),
                        used(
                                "pass_cookie",
                                "",
                                "… the password.",
                                (draft, value) -> draft.passwordCookie = value.word()),
                        used("token_cookie", "", "… the token.", (draft, value) -> draft.tokenCookie = value.word()),
                        used("jwt_cookie", "", "… the JWT.", (draft, value) -> draft.jwtCookie = value.word()),
                        used("headers", "", "Headers of the answer to the handshake.", (draft, value) -> {
                            for (Entry entry : value.map().entries().values()) {
                                Cell cell = new Cell(entry.place(), entry.key(), entry.value(), value.problems());
                                draft.headers.put(entry.key(), cell.word());
                            }
                        }),
                        used(
                                "handshake_timeout",
                                "2s",
                                "Time for the HTTP request.",
                                (draft, value) -> draft.handshakeTimeout = AuthorizationKeys.seconds(value)),
                        ignored("ping_interval", ""),
                        used(
                                "authorization/authentication",
                                "as others",
                                "`user` and `password`, or a `token`, for these clients alone; their `timeout`.",
                                (draft, value) -> authorization().read(value, draft)),
                        used(
                                "no_auth_user",
                                "",
                                "The user that these clients are without credentials.",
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
