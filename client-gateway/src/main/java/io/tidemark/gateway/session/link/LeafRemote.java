package io.tidemark.gateway.session.link;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.wire.LeafCompression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A server or cluster to which this node connects as a leaf node. Files are named, not read, so an entry stays equal
 * when they are renewed.
 *
 * @param hubs the remote's addresses, tried in turn
 * @param account the local account whose subjects are shared
 * @param tls if null, TLS is used when the hub requires it, and the hub is verified against Java's default trust store
 * @param denyImports subjects that aren't accepted from the hub
 * @param denyExports subjects that aren't sent to the hub
 * @param dialTimeout null for that of all remotes
 */
public record LeafRemote(
        List<Hub> hubs,
        String account,
        Login login,
        @Nullable TlsFiles tls,
        List<String> denyImports,
        List<String> denyExports,
        Set<Option> options,
        LeafCompression compression,
        @Nullable Duration dialTimeout,
        Duration firstInfoTimeout) {
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    public LeafRemote {
        hubs = List.copyOf(hubs);
        denyImports = List.copyOf(denyImports);
        denyExports = List.copyOf(denyExports);
        options = Set.copyOf(options);
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    /** The switches of a remote, named after their configuration keys. */
    public enum Option {
        DISABLED,
        HUB,
        NO_RANDOMIZE,
        IGNORE_DISCOVERED_SERVERS,
        ISOLATE,
        REQUEST_ISOLATION,
        TLS_HANDSHAKE_FIRST,
        WS_COMPRESSION,
        WS_NO_MASKING
    }

    /**
     * A hub address with the credentials from its URL; {@code user} and {@code password} are empty if the URL has none.
     *
     * @param webSocketPath the path of the upgrade request; empty for a TCP connection
     */
    public record Hub(String host, int port, boolean isEncrypted, String user, String password, String webSocketPath) {
        public boolean isWebSocket() {
            return !webSocketPath.isEmpty();
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** A credentials file, an nkey seed, or neither. */
    public record Login(@Nullable Path file, String seed) {
        public static final Login NONE = new Login(null, "");

        /** Throws {@link IllegalArgumentException}. */
        public HubCredentials read() {
            return file != null
                    ? HubCredentials.ofFile(file)
                    : new HubCredentials("", "", "", seed.isEmpty() ? null : SigningKey.ofSeed(seed));
        }

        /** Omits the seed. */
        @Override
        public String toString() {
            return "Login[file=" + file + "]";
        }
    }

    /** The TLS files of a remote; each is null if it isn't configured. */
    public record TlsFiles(
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {
        /** Throws {@link io.tidemark.gateway.listener.TlsException}. */
        public HubTls read() {
            return HubTls.of(authorities, certificate, key);
        }
    }
}
