package io.tidemark.gateway.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.tidemark.gateway.access.AuthExecutor;
import io.tidemark.gateway.listener.TlsSettings.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The TLS context for new connections, loaded from the files named in {@link TlsSettings}. Immutable; any thread. */
public final class Tls {
    private static final Executor HANDSHAKES = AuthExecutor.threads("handshakes");

    private final TlsSettings settings;
    private final SslContext context;

    private Tls(TlsSettings settings, SslContext context) {
        this.settings = settings;
        this.context = context;
    }

    /** Reads the files. Throws {@link TlsException}. */
    public static Tls of(TlsSettings settings) {
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(new TlsIdentities(settings.identities()))
                    .sslProvider(SslProvider.JDK)
                    .protocols(protocols(settings.minVersion()))
                    .clientAuth(settings.verify() ? ClientAuth.REQUIRE : ClientAuth.NONE);
            if (settings.authorities() != null) {
                builder.trustManager(PemFile.read(settings.authorities()).certificates());
            }
            if (!settings.cipherSuites().isEmpty()) {
                builder.ciphers(suites(settings.cipherSuites()));
            }
            return new Tls(settings, builder.build());
        } catch (GeneralSecurityException | IOException | IllegalArgumentException unusable) {
            throw new TlsException("TLS can't be set up: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * The context for connections between nodes, in both directions. Each side must present a certificate signed by the
     * configured authorities, or else by the system's; {@link NodeHosts} explains {@code routeHosts}. Throws
     * {@link TlsException}.
     */
    public static SSLContext betweenNodes(TlsSettings settings, Set<String> routeHosts) {
        return ReloadingSslContext.of(settings, () -> readBetweenNodes(settings, routeHosts));
    }

    private static SSLContext readBetweenNodes(TlsSettings settings, Set<String> routeHosts) {
        if (settings.mapToUser()) {
            throw new TlsException("verify_and_map isn't supported between nodes: use pinned_certs", null);
        }
        try {
            TlsIdentities identities = new TlsIdentities(settings.identities());
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(settings.authorities() == null ? null : authorities(settings.authorities()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {identities},
                    new TrustManager[] {
                        new AuthorityTrustCheck(
                                (X509TrustManager) trust.getTrustManagers()[0],
                                settings,
                                new NodeHosts(routeHosts, identities.getCertificateChain("0")[0]))
                    },
                    null);
            return context;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException unusable) {
            throw new TlsException("TLS between nodes can't be set up: " + unusable.getMessage(), unusable);
        }
    }

    private static KeyStore authorities(Path file) throws GeneralSecurityException, IOException {
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        for (X509Certificate authority : PemFile.read(file).certificates()) {
            authorities.setCertificateEntry("authority" + authorities.size(), authority);
        }
        return authorities;
    }

    /** The cipher suites to offer: the configured TLS 1.2 suites and all TLS 1.3 suites. */
    private static List<String> suites(List<String> named) throws GeneralSecurityException {
        List<String> known =
                List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        List<String> suites = new ArrayList<>(named);
        for (String suite : named) {
            if (!known.contains(suite)) {
                throw new TlsException("unrecognized cipher suite: \"" + suite + "\"", null);
            }
        }
        known.stream()
                .filter(suite -> suite.matches("TLS_(AES|CHACHA20)_.*") && !named.contains(suite))
                .forEach(suites::add);
        return suites;
    }

    private static List<String> protocols(Version min) {
        return min == Version.TLS_1_3 ? List.of("TLSv1.3") : List.of("TLSv1.3", "TLSv1.2");
    }

    TlsSettings settings() {
        return settings;
    }

    /** The JDK context, for servers that don't use Netty. */
    public SSLContext context() {
        return ((JdkSslContext) context).context();
    }

    SslContext netty() {
        return context;
    }

    SslHandler newHandler(ByteBufAllocator allocator) {
        SslHandler handler = context.newHandler(allocator, HANDSHAKES);
        handler.setHandshakeTimeoutMillis(settings.timeout().toMillis());
        return handler;
    }

    /** True if no keys are pinned or the certificate's key is pinned. */
    boolean accepts(List<X509Certificate> certificates) {
        return accepts(settings, certificates);
    }

    static boolean accepts(TlsSettings settings, List<X509Certificate> certificates) {
        if (settings.pinned().isEmpty()) {
            return true;
        }
        try {
            return !certificates.isEmpty()
                    && settings.pinned()
                            .contains(HexFormat.of()
                                    .formatHex(MessageDigest.getInstance("SHA-256")
                                            .digest(certificates
                                                    .get(0)
                                                    .getPublicKey()
                                                    .getEncoded())));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    /** The peer's verified certificate chain, its own certificate first; empty for none. */
    public static List<X509Certificate> certificates(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return List.of();
        }
        try {
            List<X509Certificate> shown = new ArrayList<>();
            Arrays.stream(handler.engine().getSession().getPeerCertificates())
                    .forEach(certificate -> shown.add((X509Certificate) certificate));
            return shown;
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }
}
