package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsSettings;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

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
        assertThatThrownBy(() -> Tls.betweenNodes(NODE.mapped().settings())).hasMessageContaining("verify_and_map");
    }

    /** Connects a node without restrictions, using the given TLS protocol, to a node with these settings. */
    private static void handshake(TlsSettings settings, String protocol) throws Exception {
        SSLEngine dialling = Tls.betweenNodes(NODE.settings()).createSSLEngine();
        dialling.setUseClientMode(true);
        dialling.setEnabledProtocols(new String[] {protocol});
        SSLEngine accepting = Tls.betweenNodes(settings).createSSLEngine();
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
