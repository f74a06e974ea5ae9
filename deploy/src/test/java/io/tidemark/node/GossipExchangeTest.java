package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.route.RouteService;
import io.tidemark.gateway.route.Routes;
import io.tidemark.node.backend.NodeGossip;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How gossip makes the state of one node visible to the clients of another. */
class GossipExchangeTest {
    private static final String LIMITED = "{\"user\":\"a\",\"pass\":\"pw\"}";
    private static final String FILE = """
            websocket { listen: "127.0.0.1:-1", no_tls: true }
            accounts {
              $SYS { users: [{user: sys, password: pw}] }
              A { users: [{user: a, password: pw}], limits { max_connections: 1 } }
            }
            """;

    private Nodes nodes;
    private Path file;
    private Node first;
    private Node second;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        nodes = new Nodes(directory);
        file = Files.writeString(directory.resolve("node.conf"), FILE);
        first = nodes.startPlain("a", List.of("-c", file.toString()));
        second = nodes.startPlain("b", List.of("-c", file.toString(), "--routes", Nodes.routes(first)));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Program.TIMEOUT).untilAsserted(check);
    }

    private static String page(Node node, String name) throws IOException {
        try (RawClient operator = new RawClient(node.clientPort(), RunningNode.SYSTEM)) {
            return operator.request(
                    "$SYS.REQ.SERVER.PING." + name,
                    "{\"server_name\":\"" + node.config().serverName() + "\"}");
        }
    }

    private String webSocketInfo() {
        CompletableFuture<String> info = new CompletableFuture<>();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + first.webSocketPort()), new WebSocket.Listener() {
                    @Override
                    public CompletableFuture<String> onBinary(WebSocket from, ByteBuffer data, boolean last) {
                        info.complete(StandardCharsets.UTF_8.decode(data).toString());
                        return info;
                    }
                })
                .join();
        return info.orTimeout(1, TimeUnit.MINUTES)
                .whenComplete((text, failure) -> socket.abort())
                .join();
    }

    @Test
    void clientsLearnTheUrlsForTheirConnectionTypeAndThatTheLastOtherNodeHasLeft() {
        String own = "\"connect_urls\":[\"127.0.0.1:" + first.webSocketPort() + "\"";
        eventually(() -> assertThat(webSocketInfo()).contains(own + ",\"127.0.0.1:" + second.webSocketPort() + "\"]"));

        nodes.stop(second);

        eventually(() -> assertThat(webSocketInfo()).contains(own + "]"));
        eventually(() -> assertThat(page(first, "VARZ"))
                .contains("\"connect_urls\":[\"127.0.0.1:" + first.clientPort() + "\"]"));
    }

    @Test
    void aReloadChangesTheAdvertisedAddresses() throws IOException {
        Files.writeString(file, FILE + "client_advertise: \"b.example:x\"");
        assertThat(second.reload().orElse("")).contains("b.example:x");
        Files.writeString(
                file,
                FILE.replace("no_tls", "advertise: \"b.example:443\", no_tls")
                        + "client_advertise: \"b.example:4000\"");

        assertThat(second.reload()).isEmpty();

        eventually(() -> assertThat(page(first, "VARZ")).contains("b.example:4000", "b.example:443"));
    }

    @Test
    void anAccountsConnectionsCountInTheWholeCluster() throws IOException {
        RawClient only = new RawClient(first.clientPort(), LIMITED);
        eventually(() -> {
            assertThat(page(second, "VARZ")).contains("\"connections\":1,");
            assertThatThrownBy(() -> new RawClient(second.clientPort(), LIMITED).close())
                    .isInstanceOf(IOException.class);
        });

        only.close();
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Program.TIMEOUT)
                .until(() -> varz(first).number("connections", 0) == 1);
        assertThatCode(() -> new RawClient(second.clientPort(), LIMITED).close())
                .doesNotThrowAnyException();
    }

    @Test
    void aRouteShowsItsServersIdAndItsMessagesStayInTheTotals() throws IOException {
        String id = varz(second).text("server_id");
        eventually(() -> assertThat(page(first, "ROUTEZ")).contains("\"remote_id\":\"" + id + "\""));
        eventually(() -> assertThat(sentToNodes()).isPositive());

        nodes.stop(second);

        eventually(() -> assertThat(Nodes.linkedTo(first)).isEmpty());
        assertThat(sentToNodes()).isPositive();
    }

    @Test
    void aDialThatFailsSendsNoGossip() {
        Node gone = nodes.startPlain("c", List.of("-c", file.toString()));
        String nobody = Nodes.routes(gone);
        nodes.stop(gone);
        Node dialler =
                nodes.startPlain("d", List.of("-c", file.toString(), "--routes", nobody + "," + Nodes.routes(first)));
        Semaphore dials = new Semaphore(0);
        Objects.requireNonNull(dialler.backend()).routes().orElseThrow().watch(dials::release);

        eventually(() -> {
            long before = numberOfNextGossip("d");
            dials.drainPermits();
            dials.acquire(2);
            assertThat(numberOfNextGossip("d")).isEqualTo(before + 1);
        });
    }

    private long numberOfNextGossip(String node) {
        Bytes stale = new NodeGossip("unlinked", "", 0, "", "", Map.of()).encode();
        Routes routes = Objects.requireNonNull(first.backend()).routes().orElseThrow();
        return routes.askAll(RouteService.Kind.GOSSIP, stale, Program.TIMEOUT).join().stream()
                .map(NodeGossip::decode)
                .filter(gossip -> gossip.node().equals(node))
                .mapToLong(NodeGossip::number)
                .sum();
    }

    /** Includes monitoring requests, which are forwarded to the other node too. */
    private long sentToNodes() throws IOException {
        JsonObject varz = varz(first);
        return varz.number("out_msgs", 0) - varz.number("out_client_msgs", 0);
    }

    private static JsonObject varz(Node node) throws IOException {
        return JsonObject.read(page(node, "VARZ").getBytes(StandardCharsets.UTF_8))
                .orElseThrow()
                .object("data");
    }
}
