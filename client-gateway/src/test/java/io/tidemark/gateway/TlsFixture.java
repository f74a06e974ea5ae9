package io.tidemark.gateway;

import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.listener.TlsSettings.Identity;
import io.tidemark.gateway.listener.TlsSettings.Version;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Sets up TLS for servers and clients with the certificates in {@code src/test/resources/tls}. */
record TlsFixture(
        Identity identity,
        boolean verify,
        boolean map,
        Set<String> pins,
        @Nullable Duration waits) {
    private static final Path FILES = Path.of("src", "test", "resources", "tls");

    static TlsFixture of(String certificate, String key) {
        Identity identity = new Identity(FILES.resolve(certificate + ".pem"), FILES.resolve(key + ".key"));
        return new TlsFixture(identity, false, false, Set.of(), Duration.ZERO);
    }

    TlsFixture timeout(@Nullable Duration timeout) {
        return new TlsFixture(identity, verify, map, pins, timeout);
    }

    TlsFixture mapped() {
        return new TlsFixture(identity, true, true, pins, waits);
    }

    TlsFixture pinned(Set<String> pinned) {
        return new TlsFixture(identity, true, map, pinned, waits);
    }

    /** The settings with an additional certificate. */
    TlsSettings settingsWith(String other) {
        TlsSettings one = settings();
        return new TlsSettings(
                List.of(identity, of(other, other).identity),
                one.authorities(),
                verify,
                map,
                pins,
                one.timeout(),
                waits,
                List.of(),
                Version.TLS_1_2);
    }

    TlsSettings settings() {
        return new TlsSettings(
                List.of(identity),
                FILES.resolve("ca.pem"),
                verify,
                map,
                pins,
                Duration.ofMinutes(1),
                waits,
                List.of(),
                Version.TLS_1_2);
    }

    /** Runs the client handshake on the socket. {@code identity} is empty for a client without a certificate. */
    static SSLSocket client(Socket plain, String identity) throws IOException {
        return client(plain, identity, "localhost");
    }

    /** Runs the client handshake and requests the certificate of the given host (SNI). */
    static SSLSocket client(Socket plain, String identity, String host) throws IOException {
        try {
            KeyStore trusted = emptyStore();
            trusted.setCertificateEntry("ca", certificate("ca"));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            KeyStore own = emptyStore();
            if (!identity.isEmpty()) {
                own.setKeyEntry("own", key(identity), new char[0], new Certificate[] {certificate(identity)});
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
            keys.init(own, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
            socket.startHandshake();
            return socket;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(broken);
        }
    }

    static String fingerprint(String name) throws IOException {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(certificate(name).getPublicKey().getEncoded()));
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(broken);
        }
    }

    /** Writes a Java trust store with the test authority. */
    static Path trustStore(Path directory) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", certificate("ca"));
        Path file = directory.resolve("trusted.jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, new char[0]);
        }
        return file;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Certificate certificate(String name) throws GeneralSecurityException, IOException {
        try (InputStream file = Files.newInputStream(FILES.resolve(name + ".pem"))) {
            return CertificateFactory.getInstance("X.509").generateCertificate(file);
        }
    }

    private static PrivateKey key(String name) throws GeneralSecurityException, IOException {
        String pem = Files.readString(FILES.resolve(name + ".key")).replaceAll("-----[A-Z ]+-----", "");
        return KeyFactory.getInstance("RSA")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
    }
}
