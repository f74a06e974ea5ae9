package io.tidemark.gateway.listener;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a listener.
 *
 * @param identities the node's certificates; a client gets the one that matches its SNI name, or else the first
 * @param authorities the CAs that sign client certificates; null for Java's default trust store
 * @param verify whether clients must present a certificate
 * @param mapToUser whether a client's certificate determines its user
 * @param pinned the SHA-256 hashes of the allowed client public keys, in hex; empty to allow any
 * @param timeout the handshake timeout
 * @param handshakeFirstTimeout how long to wait for a client to start the handshake before sending INFO: zero sends INFO at once,
 *     null always requires the handshake first
 * @param cipherSuites in order of preference; empty for Java's defaults
 */
public record TlsSettings(
        List<Identity> identities,
        @Nullable Path authorities,
        boolean verify,
        boolean mapToUser,
        Set<String> pinned,
        Duration timeout,
        @Nullable Duration handshakeFirstTimeout,
        List<String> cipherSuites,
        Version minVersion) {
    public TlsSettings {
        identities = List.copyOf(identities);
        pinned = Set.copyOf(pinned);
        cipherSuites = List.copyOf(cipherSuites);
    }

    /** Whether anybody can obtain a trusted certificate, because neither authorities nor keys are named. */
    public boolean trustsPublicCertificates() {
        return authorities == null && pinned.isEmpty();
    }

    /** Whether both settings accept the same client certificates and treat them alike. */
    boolean verifiesClientsLike(TlsSettings other) {
        return verify == other.verify
                && mapToUser == other.mapToUser
                && Objects.equals(authorities, other.authorities)
                && pinned.equals(other.pinned);
    }

    /** A certificate with its chain, and its key: PEM files, which may be the same. */
    public record Identity(Path certificate, Path key) {}

    /** The supported TLS versions. */
    public enum Version {
        TLS_1_2,
        TLS_1_3
    }
}
