package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests client connections over TLS, with each handshake mode. */
class TlsListenerTest {
    private static final Duration NONE = Duration.ZERO;

    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    private void start(TlsFixture fixture, boolean allowPlain, AuthConfig auth) {
        gateway.restart(new ListenerConfig("127.0.0.1", -1, Tls.of(fixture.settings()), allowPlain, null), auth);
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), gateway.port());
    }

    /** Reads INFO in plaintext, then starts TLS. */
    private RawClient afterInfo(String identity) throws IOException {
        Socket plain = connect();
        assertThat(RawClient.firstLine(plain)).startsWith("INFO ");
        return new RawClient(TlsFixture.client(plain, identity));
    }

    private static String answer(RawClient client) throws IOException {
        try (client) {
            client.send("CONNECT {\"verbose\":false}\r\nSUB a 1\r\nPUB a 2\r\nhi\r\n");
            return client.barrier();
        }
    }

    @ParameterizedTest
    @CsvSource({"server, server", "server, server-pkcs1", "ec, ec"})
    void theHandshakeFollowsInfo(String certificate, String key) throws IOException {
        start(TlsFixture.of(certificate, key), false, AuthConfig.OPEN);

        assertThat(RawClient.firstLine(connect()))
                .contains("\"tls_required\":true")
                .doesNotContain("tls_available");
        assertThat(answer(afterInfo(""))).isEqualTo("MSG a 1 2\r\nhi\r\n");
    }

    @Test
    void theHandshakeMayComeFirst() throws IOException {
        start(TlsFixture.of("server", "server").timeout(null), false, AuthConfig.OPEN);

        RawClient client = new RawClient(TlsFixture.client(connect(), ""));

        assertThat(client.line()).contains("\"tls_required\":true");
        assertThat(answer(client)).isEqualTo("MSG a 1 2\r\nhi\r\n");
    }

    @Test
    void aSilentClientGetsInfoAfterTheFallbackDelay() throws IOException {
        start(TlsFixture.of("server", "server").timeout(Duration.ofMillis(200)), false, AuthConfig.OPEN);

        RawClient eager = new RawClient(TlsFixture.client(connect(), ""));
        assertThat(eager.line()).startsWith("INFO ");
        assertThat(answer(eager)).isEqualTo("MSG a 1 2\r\nhi\r\n");
        assertThat(answer(afterInfo(""))).isEqualTo("MSG a 1 2\r\nhi\r\n");
    }

    @Test
    void plainClientsMayBeAllowed() throws IOException {
        start(TlsFixture.of("server", "server"), true, AuthConfig.OPEN);

        RawClient plain = new RawClient(connect());
        assertThat(plain.line()).contains("\"tls_available\":true").doesNotContain("tls_required");
        assertThat(answer(plain)).isEqualTo("MSG a 1 2\r\nhi\r\n");
        assertThat(answer(afterInfo(""))).isEqualTo("MSG a 1 2\r\nhi\r\n");
    }

    @Test
    void aPlainClientIsClosedIfTlsIsRequired() throws IOException {
        start(TlsFixture.of("server", "server"), false, AuthConfig.OPEN);
        RawClient plain = new RawClient(connect());
        plain.line();

        plain.send("CONNECT {}\r\nPING\r\n");

        assertThat(plain.rest()).doesNotContain("PONG");
    }

    @Test
    void theCertificateMayBeRequiredAndNameTheUser() throws IOException {
        User alice = User.of("alice@example.com", "A");
        User bob = User.of("OU=dev, CN=bob, O=Acme", "B");
        AuthConfig auth = AuthConfig.of(Map.of(alice.name(), new Login("", alice), bob.name(), new Login("", bob)));
        start(TlsFixture.of("server", "server").mapped(), false, auth);

        assertThat(accountOf(afterInfo("alice"))).isEqualTo("A");
        assertThat(accountOf(afterInfo("bob"))).isEqualTo("B");
        assertThatThrownBy(() -> accountOf(afterInfo(""))).isInstanceOf(IOException.class);
    }

    @Test
    void aCertificatesSubjectIsMatchedCaseSensitively() throws IOException {
        User bob = User.of("ou=dev, cn=BOB, o=Acme", "B");
        start(TlsFixture.of("server", "server").mapped(), false, AuthConfig.of(Map.of(bob.name(), new Login("", bob))));
        RawClient client = afterInfo("bob");

        client.send("CONNECT {}\r\n");

        assertThat(client.line()).contains("Authorization Violation");
    }

    private String accountOf(RawClient client) throws IOException {
        try (client) {
            client.send("CONNECT {\"verbose\":false}\r\n");
            client.barrier();
            return gateway.get().sessions().open().get(0).account();
        }
    }

    @Test
    void onlyPinnedKeysMayConnect() throws IOException {
        start(
                TlsFixture.of("server", "server").pinned(Set.of(TlsFixture.fingerprint("alice"))),
                false,
                AuthConfig.OPEN);

        assertThat(answer(afterInfo("alice"))).isEqualTo("MSG a 1 2\r\nhi\r\n");
        assertThatThrownBy(() -> answerOrFail(afterInfo("bob"))).isInstanceOf(IOException.class);
    }

    private static void answerOrFail(RawClient client) throws IOException {
        client.send("PING\r\n");
        if (client.rest().isEmpty()) {
            throw new IOException("closed");
        }
    }

    @Test
    void aClientGetsTheCertificateOfTheNameItAsksFor() throws IOException {
        Tls both = Tls.of(TlsFixture.of("server", "server").settingsWith("ec"));
        gateway.restart(new ListenerConfig("127.0.0.1", -1, both, false, null), AuthConfig.OPEN);

        for (String host : List.of("localhost", "ec.example")) {
            Socket plain = connect();
            RawClient.firstLine(plain);
            assertThat(TlsFixture.client(plain, "", host)
                            .getSession()
                            .getPeerPrincipal()
                            .getName())
                    .isEqualTo("CN=" + host);
        }
    }

    @Test
    void aNewCertificateAppliesToNewConnections() throws IOException {
        start(TlsFixture.of("server", "server"), false, AuthConfig.OPEN);
        RawClient old = afterInfo("");
        Tls other = Tls.of(TlsFixture.of("ec", "ec").settings());

        gateway.get()
                .reload(
                        GatewayMain.settings(AuthConfig.OPEN),
                        List.of(new ListenerConfig("127.0.0.1", -1, other, false, null)));

        Socket plain = connect();
        RawClient.firstLine(plain);
        SSLSocket fresh = TlsFixture.client(plain, "");
        assertThat(fresh.getSession().getPeerPrincipal().getName()).isEqualTo("CN=ec.example");
        assertThat(answer(old)).isEqualTo("MSG a 1 2\r\nhi\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bob", "encrypted", "ec", "missing"})
    void anUnusableKeyIsNamedInTheError(String key) {
        assertThatThrownBy(
                        () -> Tls.of(TlsFixture.of("server", key).timeout(NONE).settings()))
                .isInstanceOf(TlsException.class)
                .hasMessageContaining(key + ".key");
    }

    @Test
    void aClientWhosePinIsRemovedIsClosed() throws IOException {
        TlsFixture server = TlsFixture.of("server", "server");
        String kept = TlsFixture.fingerprint("alice");
        start(server.pinned(Set.of(kept, TlsFixture.fingerprint("bob"))), false, AuthConfig.OPEN);
        try (RawClient alice = afterInfo("alice");
                RawClient bob = afterInfo("bob")) {
            alice.barrier();
            bob.barrier();
            ListenerConfig listener = new ListenerConfig(
                    "127.0.0.1", -1, Tls.of(server.pinned(Set.of(kept)).settings()), false, null);

            gateway.get().reload(GatewayMain.settings(AuthConfig.OPEN), List.of(listener));

            assertThat(bob.line()).isEmpty();
            assertThat(alice.barrier()).isEmpty();
            assertThat(gateway.get().sessions().open())
                    .extracting(session -> session.transport().tlsVersion())
                    .containsExactly("1.3");
        }
    }
}
