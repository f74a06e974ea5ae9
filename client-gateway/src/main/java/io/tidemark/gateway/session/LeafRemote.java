package io.tidemark.gateway.session;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.listener.HubTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A server or cluster that this node links itself to, as its leaf.
 *
 * @param hubs its addresses: one after the other is tried
 * @param account whose subjects are shared
 * @param tls null where the hub decides, and is known by the authorities that Java trusts
 * @param denyImports subjects that aren't taken over from there
 * @param denyExports subjects that don't leave this side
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

    /** An address, with what it says of who comes; {@code user} and {@code password} are empty where it doesn't. */
    public record Hub(String host, int port, boolean isEncrypted, String user, String password) {
        /** Without the password. */
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
