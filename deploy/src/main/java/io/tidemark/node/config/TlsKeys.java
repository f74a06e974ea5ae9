package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.listener.TlsSettings.Identity;
import io.tidemark.gateway.listener.TlsSettings.Version;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@code tls} block of a listener. */
final class TlsKeys {
    private static final Duration AUTO_TIMEOUT = Duration.ofMillis(50);

    private TlsKeys() {}

    /** The values read from the block and the command line. */
    static final class TlsDraft {
        @Nullable
        Path certificate;

        @Nullable
        Path key;

        @Nullable
        Path authorities;

        final List<Identity> more = new ArrayList<>();
        boolean verify;
        boolean map;
        final Set<String> pinned = new HashSet<>();
        Duration timeout = Duration.ofSeconds(2);

        @Nullable
        Duration handshakeFirstTimeout = Duration.ZERO;

        final List<String> cipherSuites = new ArrayList<>();
        Version minVersion = Version.TLS_1_2;

        /** Throws {@link ConfigException} if the certificate or key file isn't configured. */
        TlsSettings settings() {
            List<Identity> identities = new ArrayList<>();
            if (certificate != null && key != null) {
                identities.add(new Identity(certificate, key));
            } else if (certificate != null) {
                throw new ConfigException("missing 'key_file' in TLS configuration");
            } else if (key != null || more.isEmpty()) {
                throw new ConfigException("missing 'cert_file' in TLS configuration");
            }
            identities.addAll(more);
            return new TlsSettings(
                    identities,
                    authorities,
                    verify || map,
                    map,
                    pinned,
                    timeout,
                    handshakeFirstTimeout,
                    cipherSuites,
                    minVersion);
        }
    }

    static ConfigSection<TlsDraft> block() {
        return new ConfigSection<>(
                "tls",
                List.of(
                        used(
                                "cert_file",
                                "",
                                "PEM file with the node's certificate and its chain.",
                                (draft, value) -> draft.certificate = Path.of(value.text())),
                        used(
                                "key_file",
                                "",
                                "PEM file with the certificate's private key, unencrypted.",
                                (draft, value) -> draft.key = Path.of(value.text())),
                        used(
                                "ca_file",
                                "those that Java trusts",
                                "PEM file with the CA certificates used to verify client certificates.",
                                (draft, value) -> draft.authorities = Path.of(value.text())),
                        used(
                                "certs/+certificates",
                                "",
                                "Additional certificates, each with `cert_file` and `key_file`, selected by"
                                        + " the server name that the client requests (SNI).",
                                (draft, value) -> value.list().forEach(cell -> draft.more.add(identity(cell)))),
                        used(
                                "verify",
                                "false",
                                "Require and verify a client certificate (mTLS).",
                                (draft, value) -> draft.verify = value.flag()),
                        used(
                                "verify_and_map",
                                "false",
                                "Like `verify`, and map the certificate to a user by its e-mail address,"
                                        + " DNS name, URI or subject.",
                                (draft, value) -> draft.map = value.flag()),
                        used(
                                "pinned_certs",
                                "any",
                                "Accept only client certificates whose public key has one of these SHA-256"
                                        + " hashes, in hex.",
                                (draft, value) -> value.list().forEach(cell -> draft.pinned.add(fingerprint(cell)))),
                        used(
                                "timeout",
                                "2s",
                                "Timeout for the TLS handshake.",
                                (draft, value) -> draft.timeout = AuthorizationKeys.seconds(value)),
                        used(
                                "handshake_first/first/immediate",
                                "false",
                                "Perform the TLS handshake before sending INFO. With a duration or `auto`"
                                        + " (50 ms), fall back to sending INFO first if the client hasn't started the"
                                        + " handshake by then.",
                                (draft, value) -> draft.handshakeFirstTimeout = handshakeFirstTimeout(value)),
                        used(
                                "cipher_suites",
                                "those of Java",
                                "Cipher suites for TLS 1.2, in order of preference.",
                                (draft, value) -> value.list().forEach(cell -> draft.cipherSuites.add(suite(cell)))),
                        used(
                                "min_version",
                                "1.2",
                                "Lowest accepted TLS version: `1.2` or `1.3`.",
                                (draft, value) -> draft.minVersion = version(value)),
                        ignored("curve_preferences", ""),
                        ignored("connection_rate_limit", ""),
                        refused("insecure"),
                        refused("allow_insecure_cipher_suites"),
                        refused("verify_cert_and_check_known_urls"),
                        refused("cert_store"),
                        refused("cert_match_by"),
                        refused("cert_match"),
                        refused("cert_match_skip_invalid"),
                        refused("ca_certs_match"),
                        refused("ocsp_peer")));
    }

    static TlsDraft read(Cell cell) {
        TlsDraft draft = new TlsDraft();
        block().read(cell, draft);
        return draft;
    }

    private static Identity identity(Cell cell) {
        TlsDraft pair = new TlsDraft();
        new ConfigSection<TlsDraft>(
                        "tls.certs",
                        List.of(
                                used("cert_file", "", "", (draft, value) -> draft.certificate = Path.of(value.text())),
                                used("key_file", "", "", (draft, value) -> draft.key = Path.of(value.text()))))
                .read(cell, pair);
        return pair.settings().identities().get(0);
    }

    private static String fingerprint(Cell cell) {
        String hex = cell.word().toLowerCase(Locale.ROOT);
        if (!hex.matches("[0-9a-f]{64}")) {
            throw cell.problems()
                    .at(
                            cell.place(),
                            "error parsing 'pinned_certs' key \"" + hex
                                    + "\" does not look like lower case hex-encoded sha256 of DER encoded"
                                    + " SubjectPublicKeyInfo");
        }
        return hex;
    }

    /**
     * Parses {@code handshake_first}: how long to wait for the client's TLS handshake before sending INFO. Zero means
     * no wait, null no limit.
     */
    static @Nullable Duration handshakeFirstTimeout(Cell cell) {
        if (cell.value() instanceof BoolValue bool) {
            return bool.value() ? null : Duration.ZERO;
        }
        return switch (cell.text().toLowerCase(Locale.ROOT)) {
            case "true", "on" -> null;
            case "false", "off" -> Duration.ZERO;
            case "auto", "auto_fallback" -> AUTO_TIMEOUT;
            default -> cell.duration();
        };
    }

    private static String suite(Cell cell) {
        String name = cell.word();
        return name.endsWith("_CHACHA20_POLY1305") ? name + "_SHA256" : name;
    }

    private static Version version(Cell cell) {
        return switch (cell.word()) {
            case "1.2" -> Version.TLS_1_2;
            case "1.3" -> Version.TLS_1_3;
            default ->
                throw cell.problems()
                        .at(cell.place(), "unsupported TLS version: \"" + cell.word() + "\", only 1.2 and 1.3");
        };
    }
}
