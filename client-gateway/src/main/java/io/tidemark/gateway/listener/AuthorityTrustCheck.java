package io.tidemark.gateway.listener;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The trust manager for links between nodes. Trusts every certificate signed by the configured authorities without
 * verifying the host name, because nodes are dialled at addresses that they gossip. Also checks pinned keys, the TLS
 * version and the cipher suite, because gRPC overrides those settings on the engine. A certificate of the
 * system's authorities must be pinned, or be for one of the {@link NodeHosts}.
 */
final class AuthorityTrustCheck extends X509ExtendedTrustManager {
    private final X509TrustManager authorities;
    private final TlsSettings settings;
    private final NodeHosts hosts;

    AuthorityTrustCheck(X509TrustManager authorities, TlsSettings settings, NodeHosts hosts) {
        this.hosts = hosts;
        this.settings = settings;
        this.authorities = authorities;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        authorities.checkClientTrusted(chain, kind);
        checkIdentity(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        authorities.checkServerTrusted(chain, kind);
        checkIdentity(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        checkClientTrusted(chain, kind);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        checkServerTrusted(chain, kind);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, kind);
        check(engine.getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, kind);
        check(engine.getHandshakeSession());
    }

    private void checkIdentity(X509Certificate[] chain) throws CertificateException {
        if (settings.trustsPublicCertificates()) {
            hosts.check(chain[0]);
        }
        if (!Tls.accepts(settings, List.of(chain))) {
            throw new CertificateException("the other node's key isn't in pinned_certs");
        }
    }

    private void check(SSLSession session) throws CertificateException {
        boolean isAllowed = session.getProtocol().equals("TLSv1.3")
                || (settings.minVersion() == TlsSettings.Version.TLS_1_2
                        && (settings.cipherSuites().isEmpty()
                                || settings.cipherSuites().contains(session.getCipherSuite())));
        if (!isAllowed) {
            throw new CertificateException("min_version or cipher_suites forbid " + session.getProtocol() + " with "
                    + session.getCipherSuite());
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        // The names of all the system's authorities may not fit into a handshake message.
        return settings.authorities() == null ? new X509Certificate[0] : authorities.getAcceptedIssuers();
    }
}
