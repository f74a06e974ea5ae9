package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsBetweenNodesTest {
    private static final TlsFixture NODE = TlsFixture.of("alice", "alice");

    @Test
    void onlyPinnedKeysAreTrusted() throws Exception {
        handshake(NODE.pinned(Set.of(TlsFixture.fingerprint("alice"))).settings(), "TLSv1.3");

        assertThatThrownBy(() -> handshake(
                        NODE.pinned(Set.of(TlsFixture.fingerprint("bob"))).settings(), "TLSv1.3"))
                .hasMessageContaining("pinned_certs");
    }

    @Test
    void theMinimumVersionIsEnforced() throws Exception {
        TlsSettings any = NODE.settings();
        TlsSettings newest = new TlsSettings(
                any.identities(),
                any.authorities(),
                true,
                false,
                Set.of(),
                any.timeout(),
                null,
                List.of(),
                TlsSettings.Version.TLS_1_3);
        handshake(any, "TLSv1.2");

        assertThatThrownBy(() -> handshake(newest, "TLSv1.2")).hasMessageContaining("min_version");
    }

    @Test
    void verifyAndMapIsRefusedByName() {
        assertThatThrownBy(() -> Tls.betweenNodes(NODE.mapped().settings(), Set.of()))
                .hasMessageContaining("verify_and_map");
    }

    @Test
    void aCertificateOfTheSystemsAuthoritiesMustBePinnedOrBeForAKnownHost(@TempDir Path directory) throws Exception {
        assertThatThrownBy(() -> dialBob("server", "localhost", Set.of()))
                .isInstanceOf(DecoderException.class)
                .hasMessageNotContaining("must be for");
        System.setProperty(
                "javax.net.ssl.trustStore", TlsFixture.trustStore(directory).toString());
        try {
            dialBob("server", "LocalHost", Set.of());
            dialBob("server", "127.0.0.1", Set.of());
            dialBob("bob", "elsewhere", Set.of());
            dialBob("alice", "elsewhere", Set.of(TlsFixture.fingerprint("alice")));
            assertThatThrownBy(() -> dialBob("server", "a.example", Set.of()))
                    .hasMessageContaining("must be for one of [*.example, a.example, other]");
            assertThatThrownBy(() -> dialBob("alice", "localhost", Set.of())).hasMessageContaining("but is for []");
        } finally {
            System.clearProperty("javax.net.ssl.trustStore");
        }
    }

    /** Connects to a node that has no {@code ca_file}. */
    private static void dialBob(String peer, String routeHost, Set<String> pinned) throws Exception {
        TlsSettings bob = TlsFixture.of("bob", "bob").settings();
        TlsSettings withoutAuthority = new TlsSettings(
                bob.identities(), null, true, false, pinned, bob.timeout(), null, List.of(), bob.minVersion());
        handshake(TlsFixture.of(peer, peer), withoutAuthority, Set.of(routeHost), "TLSv1.3");
    }

    /** Connects a node without restrictions, using the given TLS protocol, to a node with these settings. */
    private static void handshake(TlsSettings settings, String protocol) throws Exception {
        handshake(NODE, settings, Set.of(), protocol);
    }

    private static void handshake(TlsFixture peer, TlsSettings settings, Set<String> routeHosts, String protocol)
            throws Exception {
        SSLEngine dialling = Tls.betweenNodes(peer.settings(), Set.of()).createSSLEngine();
        dialling.setUseClientMode(true);
        dialling.setEnabledProtocols(new String[] {protocol});
        SSLEngine accepting = Tls.betweenNodes(settings, routeHosts).createSSLEngine();
        accepting.setUseClientMode(false);
        accepting.setNeedClientAuth(true);
        SslHandler handler = new SslHandler(accepting);
        EmbeddedChannel client = new EmbeddedChannel(new SslHandler(dialling));
        EmbeddedChannel server = new EmbeddedChannel(handler);
        for (int round = 0; round < 10 && !handler.handshakeFuture().isDone(); round++) {
            pass(client, server);
            pass(server, client);
        }
        handler.handshakeFuture().get(0, TimeUnit.SECONDS);
    }

    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<Object>readOutbound());
        }
    }
}
