package io.tidemark.gateway.access;

import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;

/**
 * A connection as the server sees it, and what its client says of itself.
 *
 * @param address its IP address; empty where that isn't known
 * @param tlsVersion as Java names it, empty without TLS; {@code tlsCipher} likewise
 */
public record ClientDetails(
        String address, long connectionId, ClientSoftware software, int protocol, String tlsVersion, String tlsCipher) {
    public static final ClientDetails UNKNOWN = new ClientDetails("", 0, ConnectOptions.DEFAULT.software(), 0, "", "");
}
