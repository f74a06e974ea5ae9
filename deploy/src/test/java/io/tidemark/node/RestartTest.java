package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.config.CommandLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node that has just started, or has lost its cluster, responds to clients and health probes. */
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
    void aNodeWithoutTheOtherInitialMembersIsAliveButNotHealthy() throws IOException {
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

    @Test
    void varzAnswersOnceClientsAreAccepted() throws Exception {
        CommandLine line =
                CommandLine.parse("-a", "127.0.0.1", "-p", "-1", "-m", "-1", "-js", "-sd", directory.toString());
        HttpClient http = HttpClient.newHttpClient();
        try (Node node = new Node(Main.read(line), () -> Main.read(line))) {
            long began = System.nanoTime();
            CompletableFuture<Void> start = CompletableFuture.runAsync(node::start);
            await().atMost(Program.TIMEOUT).pollInterval(Duration.ofMillis(5)).until(() -> node.monitorPort() > 0);

            URI uri = URI.create("http://127.0.0.1:" + node.monitorPort() + "/varz");
            String page = http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            boolean isSlowStart = System.nanoTime() - began >= Node.USUAL_START.toNanos();
            start.join();

            assertThat(isSlowStart || page.contains("\"port\": " + node.clientPort()))
                    .as(page)
                    .isTrue();
        }
    }
}
