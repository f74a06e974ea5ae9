package io.tidemark.gateway.access;

import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;

/**
 * A connection as the server sees it, and what its client says of itself.
 *
 * @param address its IP address; empty where that isn't known
 * @param tlsVersion as Java names it, empty without TLS; {@code tlsCipher} likewise
 */
public record Applicant(
        String address, long connectionId, ClientSoftware software, int protocol, String tlsVersion, String tlsCipher) {
    public static final Applicant UNKNOWN = new Applicant("", 0, ConnectOptions.DEFAULT.software(), 0, "", "");
}
