package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.session.info.LeafInfo;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.wire.LeafCompression;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a gateway that connects to another one as a leaf node. */
class HubLinkTest {
    private final Gateway hub = LeafListenerTest.open(AuthConfig.OPEN);
    private final List<Integer> hubPorts = hub.open();

    @RegisterExtension
    final OpenGateway leaf = new OpenGateway();

    @AfterEach
    void stop() {
        hub.close();
    }

    private void link() {
        link(new Hub("127.0.0.1", 1, false, "", "", ""), new Hub("127.0.0.1", hubPorts.get(1), false, "", "", ""));
    }

    private void link(Hub... hubs) {

        leaf.get()
                .link(
                        List.of(new LeafRemote(
                                List.of(hubs),
                                "$G",
                                LeafRemote.Login.NONE,
                                null,
                                List.of(),
                                List.of(),
                                Set.of(LeafRemote.Option.NO_RANDOMIZE),
                                LeafCompression.OFF,
                                null,
                                LeafRemote.HANDSHAKE_TIMEOUT)),
                        LeafSettings.DEFAULT,
                        () -> true);
    }

    /** Repeats the request until the responder's interest has reached the other side. */
    private static String ask(RawClient client, String subject) throws IOException {
        client.send("SUB answers 9\r\n");
        String line = "";
        while (!line.startsWith("MSG answers 9")) {
            client.send("PUB " + subject + " answers 0\r\n\r\n");
            line = client.line();
        }
        return client.line();
    }

    @Test
    void aRequestOnOneSideIsAnsweredFromTheOther() throws IOException {
        link();
        try (RawClient here = RawClient.connected(leaf.port());
                RawClient there = RawClient.connected(hubPorts.get(0))) {
            there.send("SUB far 1\r\n");
            Thread answering = new Thread(() -> answer(there));
            answering.start();

            assertThat(ask(here, "far")).isEqualTo("yes\r\n");
            assertThat(hub.sessions().leafs()).extracting(LeafInfo::isSpoke).containsExactly(false);
            assertThat(leaf.get().sessions().leafs())
                    .extracting(LeafInfo::isSpoke)
                    .containsExactly(true);
        }
    }

    @Test
    void messagesFromTheHubAreRefusedBeforeTheHandshakeCompletes() throws IOException {
        assertThat(heardOf(false, "\"info_on_connect\":true")).contains("-ERR 'the link hasn't begun'");
    }

    @Test
    void plaintextIsNotAcceptedWhenTlsIsExpected() throws IOException {
        assertThat(heardOf(true, "\"headers\":true")).isEqualTo("-ERR 'what follows INFO isn't encrypted'\r\n");
    }

    /**
     * Returns what the leaf sends to a hub that sends a message right after its INFO. No client may receive that
     * message.
     */
    private String heardOf(boolean isEncrypted, String info) throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RawClient client = RawClient.connected(leaf.port())) {
            client.send("SUB orders 1\r\n");
            client.barrier();
            link(new Hub("127.0.0.1", listening.getLocalPort(), isEncrypted, "", "", ""));
            try (RawClient there = new RawClient(listening.accept())) {
                there.send("INFO {\"server_name\":\"far\",\"leafnode_urls\":[]," + info
                        + "}\r\nLMSG orders 6\r\nforged\r\n");
                String heard = there.rest();
                assertThat(client.barrier()).isEmpty();
                return heard;
            }
        }
    }

    private static void answer(RawClient client) {
        try {
            for (String line = client.line(); !line.isEmpty(); line = client.line()) {
                if (line.startsWith("MSG far")) {
                    client.send("PUB answers 3\r\nyes\r\n");
                }
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }
}
