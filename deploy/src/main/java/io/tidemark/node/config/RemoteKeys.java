package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.gateway.session.LeafRemote;
import io.tidemark.gateway.session.LeafRemote.Hub;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.LeafNodeKeys.LeafNodesDraft;
import io.tidemark.node.config.NodeConfig.HubFiles;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An entry of {@code leafnodes.remotes}: a hub. */
final class RemoteKeys {
    private static final int PORT = 7422;

    private RemoteKeys() {}

    private static final class RemoteDraft {
        final List<Hub> hubs = new ArrayList<>();
        String account = "$G";
        HubCredentials login = new HubCredentials("", "", "", null);

        @Nullable
        HubFiles files;

        @Nullable
        HubTls tls;

        List<String> denyImports = List.of();
        List<String> denyExports = List.of();
    }

    private static final class TlsDraft {
        @Nullable
        Path authorities;

        @Nullable
        Path certificate;

        @Nullable
        Path key;
    }

    /** Adds the hub to those of the block. */
    static void read(Cell cell, LeafNodesDraft leafNodes) {
        RemoteDraft draft = new RemoteDraft();
        new ConfigSection<RemoteDraft>(
                        "leafnodes.remotes",
                        List.of(
                                used("url/urls", "", "", (parts, value) -> {
                                    for (Cell each : value.list()) {
                                        parts.hubs.add(hub(each));
                                    }
                                }),
                                used("account/local", "", "", (parts, value) -> parts.account = value.word()),
                                used(
                                        "credentials/creds",
                                        "",
                                        "",
                                        (parts, value) -> parts.login = login(
                                                parts, value, () -> HubCredentials.ofFile(Path.of(value.text())))),
                                used(
                                        "nkey/seed",
                                        "",
                                        "",
                                        (parts, value) -> parts.login = login(
                                                parts,
                                                value,
                                                () -> new HubCredentials(
                                                        "", "", "", SigningKey.ofSeed(value.secret())))),
                                used("tls", "", "", (parts, value) -> {
                                    HubFiles files = files(value);
                                    parts.files = files;
                                    parts.tls = tls(value, files);
                                }),
                                used(
                                        "deny_imports/deny_import",
                                        "",
                                        "",
                                        (parts, value) -> parts.denyImports = PermissionKeys.list(value)),
                                used(
                                        "deny_exports/deny_export",
                                        "",
                                        "",
                                        (parts, value) -> parts.denyExports = PermissionKeys.list(value)),
                                ignored("no_randomize/dont_randomize", ""),
                                ignored("compression", ""),
                                ignored("first_info_timeout", ""),
                                ignored("dial_timeout", ""),
                                ignored("ignore_discovered_servers", ""),
                                ignored("jetstream_cluster_migrate/js_cluster_migrate", ""),
                                refused("hub"),
                                refused("disabled"),
                                refused("proxy"),
                                refused("isolate_leafnode_interest/isolate"),
                                refused("request_isolation"),
                                refused("ws_compress/ws_compression/websocket_compress/websocket_compression"),
                                refused("ws_no_masking/websocket_no_masking")))
                .read(cell, draft);
        if (draft.hubs.isEmpty()) {
            throw cell.problems().at(cell.place(), "a remote needs a url");
        }
        if (draft.files != null) {
            leafNodes.hubFiles.add(draft.files);
        }
        leafNodes.remotes.add(new LeafRemote(
                draft.hubs, draft.account, draft.login, draft.tls, draft.denyImports, draft.denyExports));
    }

    private static Hub hub(Cell cell) {
        String url = cell.text().strip();
        if (url.startsWith("ws://") || url.startsWith("wss://")) {
            throw cell.problems().at(cell.place(), "a hub's WebSocket address is not supported yet");
        }
        String authority = url.replaceFirst("^[a-z-]+://", "").replaceFirst("/.*$", "");
        int at = authority.lastIndexOf('@');
        String address = authority.substring(at + 1);
        Listen place =
                Addresses.parse(cell, address.matches(".*:[0-9]+") ? address : address + ":" + PORT, "127.0.0.1");
        boolean isToken = at >= 0 && authority.substring(0, at).indexOf(':') < 0;
        Credentials login = isToken
                ? new Credentials(Addresses.unescaped(cell, authority.substring(0, at)), "")
                : Addresses.credentials(cell, url).orElse(Credentials.NONE);
        return new Hub(place.host(), place.port(), url.startsWith("tls://"), login.user(), login.password());
    }

    private static HubCredentials login(RemoteDraft draft, Cell cell, Supplier<HubCredentials> reading) {
        if (draft.login.key() != null) {
            throw cell.problems().at(cell.place(), "Remote leafnode can not have both creds and nkey defined");
        }
        try {
            return reading.get();
        } catch (IllegalArgumentException unusable) {
            throw cell.problems().at(cell.place(), String.valueOf(unusable.getMessage()));
        }
    }

    private static HubFiles files(Cell cell) {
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
                                refused("handshake_first/first/immediate")))
                .read(cell, draft);
        return new HubFiles(draft.authorities, draft.certificate, draft.key);
    }

    private static HubTls tls(Cell cell, HubFiles files) {
        try {
            return HubTls.of(files.authorities(), files.certificate(), files.key());
        } catch (TlsException unusable) {
            throw cell.problems().at(cell.place(), String.valueOf(unusable.getMessage()));
        }
    }
}
