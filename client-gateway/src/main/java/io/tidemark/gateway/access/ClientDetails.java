package io.tidemark.gateway.access;

import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;

/**
 * The properties of a client connection: those that the server observes and those that the client reports.
 *
 * @param address the client's IP address; empty if unknown
 * @param tlsVersion Java's name for the version, empty without TLS; the same holds for {@code tlsCipher}
 */
public record ClientDetails(
        String address, long connectionId, ClientSoftware software, int protocol, String tlsVersion, String tlsCipher) {
    public static final ClientDetails UNKNOWN = new ClientDetails("", 0, ConnectOptions.DEFAULT.software(), 0, "", "");
}
