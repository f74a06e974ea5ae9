package io.tidemark.gateway.session;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.listener.HubTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A server or cluster to which this node connects as a leaf node.
 *
 * @param hubs the remote's addresses, tried in turn
 * @param account the local account whose subjects are shared
 * @param tls if null, TLS is used when the hub requires it, and the hub is verified against Java's default trust store
 * @param denyImports subjects that aren't accepted from the hub
 * @param denyExports subjects that aren't sent to the hub
 */
public record LeafRemote(
        List<Hub> hubs,
        String account,
        HubCredentials login,
        @Nullable HubTls tls,
        List<String> denyImports,
        List<String> denyExports) {
    public LeafRemote {
        hubs = List.copyOf(hubs);
        denyImports = List.copyOf(denyImports);
        denyExports = List.copyOf(denyExports);
    }

    /**
     * A hub address with the credentials from its URL; {@code user} and {@code password} are empty if the URL has none.
     */
    public record Hub(String host, int port, boolean isEncrypted, String user, String password) {
        /** Omits the password. */
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
