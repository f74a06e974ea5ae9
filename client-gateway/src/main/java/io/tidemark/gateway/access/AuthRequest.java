package io.tidemark.gateway.access;

import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The credentials and connection details with which a client authenticates.
 *
 * @param nonce the nonce that INFO gave the client to sign; empty if there was none
 * @param certificates the chain verified by TLS, client certificate first; empty for none
 * @param isMapped whether the user is taken from the client certificate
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

    /** Creates a request with unknown client details. */
    public AuthRequest(
            Credentials credentials,
            String nonce,
            List<X509Certificate> certificates,
            boolean isMapped,
            ConnectionType connection) {
        this(credentials, nonce, certificates, isMapped, connection, ClientDetails.UNKNOWN);
    }
}
