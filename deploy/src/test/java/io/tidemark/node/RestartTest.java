package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients and probes meet at a node that has just started, or has lost its cluster. */
class RestartTest {
    private static final String STREAM = "{\"name\":\"S\",\"subjects\":[\"s\"]}";

    @TempDir
    Path directory;

    @Test
    void theFirstPublishAfterARestartIsStored() throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            assertThat(client.request("$JS.API.STREAM.CREATE.S", STREAM)).contains("did_create");
        }

        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            assertThat(client.request("s", "x")).contains("\"seq\":1");
        }
    }

    @Test
    void aNodeWithoutItsFellowFoundersIsAliveButNotHealthy() throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), """
                cluster { name: c, listen: "127.0.0.1:-1", founders: [a, b, c] }
                accounts { $SYS { users: [{user: sys, password: pw}] } }
                """);
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Nodes nodes = new Nodes(directory)) {
            Node alone = nodes.start("a", "-c", file.toString(), "--routes", "nats://127.0.0.1:" + mute.getLocalPort());

            try (RawClient probe = new RawClient(alone.clientPort(), RunningNode.SYSTEM)) {
                assertThat(probe.request("$SYS.REQ.SERVER.PING.HEALTHZ", "{\"js-enabled-only\":true}"))
                        .contains("\"status\":\"ok\"");
                assertThat(probe.request("$SYS.REQ.SERVER.PING.HEALTHZ", "")).contains("meta leader");
            }
        }
    }
}
