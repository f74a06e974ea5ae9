package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;
import static io.tidemark.node.config.ConfigSection.usedIfValid;

import io.tidemark.gateway.listener.TlsException;
import io.tidemark.gateway.listener.WebSocketFrames;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.session.link.LeafRemote.Login;
import io.tidemark.gateway.session.link.LeafRemote.Option;
import io.tidemark.gateway.session.link.LeafRemote.TlsFiles;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** An entry of {@code leafnodes.remotes}: a hub. */
final class RemoteKeys {
    private static final int PORT = 7422;

    private RemoteKeys() {}

    /** The values read from the entry. */
    static final class RemoteDraft {
        final List<Hub> hubs = new ArrayList<>();
        String account = "$G";
        Login login = Login.NONE;

        @Nullable
        TlsFiles tls;

        final Set<Option> options = EnumSet.noneOf(Option.class);
        LeafCompression compression = LeafCompression.OFF;
        Optional<Duration> dialTimeout = Optional.empty();
        Optional<Duration> firstInfoTimeout = Optional.empty();
        List<String> denyImports = List.of();
        List<String> denyExports = List.of();

        void set(Option option, boolean isOn) {
            if (isOn) {
                options.add(option);
            }
        }
    }

    private static final class TlsDraft {
        @Nullable
        Path authorities;

        @Nullable
        Path certificate;

        @Nullable
        Path key;
    }

    static LeafRemote read(Cell cell) {
        RemoteDraft draft = new RemoteDraft();
        block().read(cell, draft);
        if (draft.hubs.isEmpty()) {
            throw cell.problems().at(cell.place(), "a remote needs a url");
        }
        if (draft.hubs.stream().map(Hub::isWebSocket).distinct().count() > 1) {
            throw cell.problems().at(cell.place(), "a remote can't mix WebSocket URLs with other URLs");
        }
        return new LeafRemote(
                draft.hubs,
                draft.account,
                draft.login,
                draft.tls,
                draft.denyImports,
                draft.denyExports,
                draft.options,
                draft.compression,
                draft.dialTimeout.orElse(null),
                draft.firstInfoTimeout.orElse(LeafRemote.HANDSHAKE_TIMEOUT));
    }

    static ConfigSection<RemoteDraft> block() {
        return new ConfigSection<>(
                "leafnodes.remotes",
                List.of(
                        used(
                                "url/urls",
                                "",
                                "Addresses of the hub: `nats-leaf://`, `tls://`, `ws://` or `wss://`, optionally with"
                                        + " `user:password@` or `token@`. A WebSocket URL may have a path prefix.",
                                (draft, value) -> value.list().forEach(url -> draft.hubs.add(hub(url)))),
                        used(
                                "account/local",
                                "$G",
                                "Local account whose subjects are shared.",
                                (draft, value) -> draft.account = value.word()),
                        used(
                                "credentials/creds",
                                "",
                                "Credentials file; read again for each connection.",
                                (draft, value) -> login(draft, value, new Login(Path.of(value.text()), ""))),
                        used(
                                "nkey/seed",
                                "",
                                "Seed of a user nkey, instead of `credentials`.",
                                (draft, value) -> login(draft, value, new Login(null, value.secret()))),
                        used(
                                "tls",
                                "",
                                "`ca_file`, `cert_file` and `key_file`, which are read again for each connection,"
                                        + " and `handshake_first`.",
                                RemoteKeys::tls),
                        used(
                                "deny_imports/deny_import",
                                "",
                                "Subjects that aren't accepted from the hub.",
                                (draft, value) -> draft.denyImports = PermissionKeys.list(value)),
                        used(
                                "deny_exports/deny_export",
                                "",
                                "Subjects that aren't sent to the hub.",
                                (draft, value) -> draft.denyExports = PermissionKeys.list(value)),
                        used(
                                "hub",
                                "false",
                                "This node is the hub, although it opens the connection.",
                                (draft, value) -> draft.set(Option.HUB, value.flag())),
                        used(
                                "disabled",
                                "false",
                                "Don't connect.",
                                (draft, value) -> draft.set(Option.DISABLED, value.flag())),
                        usedIfValid(
                                "no_randomize/dont_randomize",
                                "false",
                                "Try the addresses in the given order.",
                                (draft, value) -> draft.set(Option.NO_RANDOMIZE, value.flag())),
                        usedIfValid(
                                "ignore_discovered_servers",
                                "false",
                                "Don't use the addresses that the hub advertises.",
                                (draft, value) -> draft.set(Option.IGNORE_DISCOVERED_SERVERS, value.flag())),
                        used(
                                "isolate_leafnode_interest/isolate",
                                "false",
                                "Don't tell this remote of the subscriptions of other leaf nodes.",
                                (draft, value) -> draft.set(Option.ISOLATE, value.flag())),
                        used(
                                "request_isolation",
                                "false",
                                "Ask the hub not to send the subscriptions of its other leaf nodes.",
                                (draft, value) -> draft.set(Option.REQUEST_ISOLATION, value.flag())),
                        usedIfValid(
                                "compression",
                                "off",
                                "[Compression](#leaf-node-compression) of this connection.",
                                (draft, value) -> draft.compression = CompressionKeys.read(value)),
                        used(
                                "ws_compress/ws_compression/websocket_compress/websocket_compression",
                                "false",
                                "Ask for WebSocket compression, which then replaces `compression`.",
                                (draft, value) -> draft.set(Option.WS_COMPRESSION, value.flag())),
                        used(
                                "ws_no_masking/websocket_no_masking",
                                "false",
                                "Send unmasked WebSocket frames if the hub agrees.",
                                (draft, value) -> draft.set(Option.WS_NO_MASKING, value.flag())),
                        usedIfValid(
                                "dial_timeout",
                                "as `leafnodes`",
                                "Timeout for the TCP connection to one address.",
                                (draft, value) -> draft.dialTimeout = value.positiveDuration()),
                        usedIfValid(
                                "first_info_timeout",
                                "10s",
                                "Timeout for the hub's first INFO. The login then gets as long, but at least 10s.",
                                (draft, value) -> draft.firstInfoTimeout = value.positiveDuration()),
                        ignored("jetstream_cluster_migrate/js_cluster_migrate", ""),
                        refused("proxy")));
    }

    private static Hub hub(Cell cell) {
        String url = cell.text().strip();
        String authority = url.replaceFirst("^[a-z-]+://", "").replaceFirst("/.*$", "");
        int at = authority.lastIndexOf('@');
        String address = authority.substring(at + 1);
        Listen place =
                Addresses.parse(cell, address.matches(".*:[0-9]+") ? address : address + ":" + PORT, "127.0.0.1");
        boolean isToken = at >= 0 && authority.substring(0, at).indexOf(':') < 0;
        Credentials login = isToken
                ? new Credentials(Addresses.unescaped(cell, authority.substring(0, at)), "")
                : Addresses.credentials(cell, url).orElse(Credentials.NONE);
        return new Hub(
                place.host(),
                place.port(),
                url.matches("(tls|wss)://.*"),
                login.user(),
                login.password(),
                url.matches("wss?://.*")
                        ? webSocketPath(
                                cell, url.replaceFirst("^wss?://[^/]*", "ws://" + Matcher.quoteReplacement(address)))
                        : "");
    }

    /** {@code url} has no credentials, because an error quotes it. */
    private static String webSocketPath(Cell cell, String url) {
        try {
            return new URI(url).getRawPath().replaceFirst("/+$", "") + WebSocketFrames.LEAF_PATH;
        } catch (URISyntaxException invalid) {
            throw cell.problems().at(cell.place(), "invalid WebSocket URL: " + invalid.getMessage());
        }
    }

    private static void login(RemoteDraft draft, Cell cell, Login login) {
        if (!draft.login.equals(Login.NONE)) {
            throw cell.problems().at(cell.place(), "Remote leafnode can not have both creds and nkey defined");
        }
        checkReadable(cell, login::read);
        draft.login = login;
    }

    private static void tls(RemoteDraft remote, Cell cell) {
        TlsDraft draft = new TlsDraft();
        new ConfigSection<TlsDraft>(
                        "leafnodes.remotes.tls",
                        List.of(
                                used("ca_file", "", "", (parts, value) -> parts.authorities = Path.of(value.text())),
                                used("cert_file", "", "", (parts, value) -> parts.certificate = Path.of(value.text())),
                                used("key_file", "", "", (parts, value) -> parts.key = Path.of(value.text())),
                                ignored("timeout", ""),
                                ignored("+verify", ""),
                                ignored("+verify_and_map", ""),
                                ignored("+curve_preferences", ""),
                                ignored("+connection_rate_limit", ""),
                                refused("insecure"),
                                refused("+certs/+certificates"),
                                refused("+cipher_suites"),
                                refused("+allow_insecure_cipher_suites"),
                                refused("+min_version"),
                                refused("+pinned_certs"),
                                refused("+verify_cert_and_check_known_urls"),
                                refused("+ocsp_peer"),
                                refused("+cert_store"),
                                refused("+cert_match_by"),
                                refused("+cert_match"),
                                refused("+cert_match_skip_invalid"),
                                refused("+ca_certs_match"),
                                used(
                                        "handshake_first/first/immediate",
                                        "",
                                        "",
                                        (parts, value) -> remote.set(
                                                Option.TLS_HANDSHAKE_FIRST,
                                                !Duration.ZERO.equals(TlsKeys.handshakeFirstTimeout(value))))))
                .read(cell, draft);
        TlsFiles files = new TlsFiles(draft.authorities, draft.certificate, draft.key);
        checkReadable(cell, files::read);
        remote.tls = files;
    }

    private static void checkReadable(Cell cell, Runnable reading) {
        try {
            reading.run();
        } catch (IllegalArgumentException | TlsException unusable) {
            throw cell.problems().at(cell.place(), String.valueOf(unusable.getMessage()));
        }
    }
}
