package io.tidemark.gateway.listener;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a listener speaks TLS.
 *
 * @param identities the node's certificates; a client gets the one for the name it asks for, or else the first
 * @param authorities who signs clients' certificates; null for those that Java trusts
 * @param verify clients must have a certificate
 * @param mapToUser clients are who their certificate names
 * @param pinned SHA-256 of the public keys that clients may have, in hex; empty for any
 * @param timeout for the handshake
 * @param patience how long to wait for a client that begins with the handshake before INFO is sent: zero for not at all, null
 *     for as long as it takes
 * @param cipherSuites in order of preference; empty for those of Java
 */
public record TlsSettings(
        List<Identity> identities,
        @Nullable Path authorities,
        boolean verify,
        boolean mapToUser,
        Set<String> pinned,
        Duration timeout,
        @Nullable Duration patience,
        List<String> cipherSuites,
        Version minVersion) {
    public TlsSettings {
        identities = List.copyOf(identities);
        pinned = Set.copyOf(pinned);
        cipherSuites = List.copyOf(cipherSuites);
    }

    /** A certificate with its chain, and its key: PEM files, which may be the same. */
    public record Identity(Path certificate, Path key) {}

    /** The versions that are spoken. */
    public enum Version {
        TLS_1_2,
        TLS_1_3
    }
}
