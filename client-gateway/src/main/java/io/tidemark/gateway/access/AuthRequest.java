package io.tidemark.gateway.access;

import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What a client shows to be let in.
 *
 * @param nonce what INFO asked it to sign; empty where it wasn't asked
 * @param certificates verified by TLS, its own first; empty for none
 * @param isMapped the client is who its certificate names
 */
public record AuthRequest(
        Credentials credentials,
        String nonce,
        List<X509Certificate> certificates,
        boolean isMapped,
        ConnectionType connection,
        ClientDetails clientDetails) {
    public AuthRequest {
        certificates = List.copyOf(certificates);
    }

    /** Without anything known of the connection. */
    public AuthRequest(
            Credentials credentials,
            String nonce,
            List<X509Certificate> certificates,
            boolean isMapped,
            ConnectionType connection) {
        this(credentials, nonce, certificates, isMapped, connection, ClientDetails.UNKNOWN);
    }
}
