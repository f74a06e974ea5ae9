package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keys of {@code leafnodes.remotes}, between running nodes. */
class LeafRemotesTest extends ConfiguredNodes {
    private static final String WEBSOCKET =
            "websocket { listen: '127.0.0.1:-1', handshake_timeout: 30s, compression: true, %s }\n";
    private static final String INFO = "INFO {\"server_name\":\"far\",\"info_on_connect\":true}\r\n";

    private Node edge(String remote) throws IOException {
        return start("leafnodes { reconnect: 20ms, remotes: [{ " + remote + " }] }");
    }

    private void awaitLink(Node from, Node to) throws IOException {
        String subject = "linked." + opened.size();
        connect(to, "{}").subscribe(subject);
        awaitInterest(from, subject);
    }

    private ServerSocket fakeHub() throws IOException {
        ServerSocket hub = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        opened.push(hub);
        hub.setSoTimeout(30_000);
        return hub;
    }

    private static String url(ServerSocket hub) {
        return "url: '127.0.0.1:" + hub.getLocalPort() + "'";
    }

    private record Peer(Socket socket, BufferedReader in) {
        Peer send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return this;
        }

        String next(String start) {
            return in.lines().filter(line -> line.startsWith(start)).findFirst().orElse("closed");
        }

        /** Plays the hub's part of the handshake, and returns the CONNECT. */
        String admit() throws IOException {
            String connect = send(INFO).next("CONNECT");
            assertThat(send("INFO {\"connect_info\":true}\r\n").next("LS+")).contains("$LDS.");
            return connect;
        }
    }

    private Peer peer(Socket socket) throws IOException {
        opened.push(socket);
        socket.setSoTimeout(30_000);
        return new Peer(
                socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
    }

    private Peer dial(int port) throws IOException {
        return peer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nats | hub: true
            nats | compression: s2_fast
            tls  | compression: s2_auto
            ws   | ws_no_masking: true
            ws   | compression: s2_fast
            wss  | ws_compression: true
            """)
    void largeMessagesCrossInBothDirections(String scheme, String option) throws IOException {
        String tls = "tls { timeout: 30, " + CERTIFICATE;
        Node hub = start("leafnodes { listen: '127.0.0.1:-1', compression: accept\n"
                + (scheme.equals("tls") ? tls + ", handshake_first: true }" : "") + "}\n"
                + WEBSOCKET.formatted(scheme.equals("wss") ? tls + " }" : "no_tls: true"));
        Node edge = edge("url: '%s://localhost:%d/prefix', %s\n%s"
                .formatted(
                        scheme,
                        scheme.startsWith("ws") ? hub.webSocketPort() : leafPort(hub),
                        option,
                        scheme.matches("tls|wss")
                                ? "tls { handshake_first: true, ca_file: '" + TLS + "/ca.pem' }"
                                : ""));

        assertCrosses(edge, hub, "up");
        assertCrosses(hub, edge, "down");
    }

    private void assertCrosses(Node from, Node to, String subject) throws IOException {
        RawClient subscriber = connect(to, "{}");
        subscriber.subscribe(subject);
        awaitInterest(from, subject);
        String payload = "0123456789".repeat(20_000);
        connect(from, "{}").send("PUB " + subject + " 200000\r\n" + payload + "\r\n");
        assertThat(subscriber.awaitLine("0123")).isEqualTo(payload);
    }

    @Test
    void anEdgeMovesToAHubNodeThatJoinedLater() throws IOException {
        String cluster = LEAF_LISTENER + "cluster { name: hub, listen: '127.0.0.1:-1', routes: [%s] }";
        Node first = start(cluster.formatted(""));
        Node edge = edge(remote(first));
        awaitLink(edge, first);
        Peer watcher = dial(leafPort(first)).send("CONNECT {\"name\":\"watcher\"}\r\n");
        watcher.next("LS+");

        Node second = start(cluster.formatted("'" + Nodes.routes(first) + "'"));
        assertThat(watcher.next("INFO"))
                .contains(":" + leafPort(first), ":" + leafPort(second))
                .doesNotContain("connect_info");
        awaitLink(edge, second);
        opened.remove(first);
        first.close();

        connect(second, "{}").subscribe("moved");
        awaitInterest(edge, "moved");
    }

    @ParameterizedTest
    @CsvSource({"no_advertise: true, []", "advertise: \"hub.example:7\", [\"hub.example:7\"]"})
    void aHubAdvertisesAsConfigured(String key, String urls) throws IOException {
        Node hub = start("leafnodes { listen: '127.0.0.1:-1', " + key + " }");

        assertThat(dial(leafPort(hub)).next("INFO")).contains("\"leafnode_urls\":" + urls);
    }

    @Test
    void aSilentHubIsDialledAgain() throws IOException {
        ServerSocket hub = fakeHub();
        edge(url(hub) + ", first_info_timeout: 50ms");

        assertThat(peer(hub.accept()).in().readLine()).isNull();
        assertThat(peer(hub.accept()).in().readLine()).isNull();
    }

    @Test
    void unansweredPingsCloseTheConnectionAndTheReconnectWaits() throws IOException {
        ServerSocket hub = fakeHub();
        start("leafnodes { ping_interval: 20ms, ping_max: 1, reconnect: 2500ms, remotes: [{ " + url(hub) + " }] }");
        Peer link = peer(hub.accept());
        long before = System.nanoTime();
        link.admit();

        assertThat(link.next("-ERR")).contains("Stale Connection");
        hub.accept().close();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(2500));
    }

    @Test
    void remotesFollowAReloadAndUnchangedOnesStayConnected() throws IOException {
        ServerSocket kept = fakeHub();
        ServerSocket other = fakeHub();
        Node edge = start("leafnodes { remotes: [{ %s, account: '$SYS' }, { %s, disabled: true }] }"
                .formatted(url(kept), url(other)));
        Peer unchanged = peer(kept.accept());
        unchanged.admit();

        assertThat(reload(edge, "disabled: true", "hub: true")).isEqualTo("applied");
        Peer added = peer(other.accept());
        assertThat(added.admit()).contains("\"is_hub\":true");
        assertThat(reload(edge, "hub: true", "request_isolation: true")).isEqualTo("applied");
        assertThat(added.next("-ERR")).isEqualTo("closed");
        assertThat(peer(other.accept()).admit()).contains("\"isolate\":true");

        String longLine = "INFO {\"server_name\":\"" + "x".repeat(5000) + "\"}\r\n";
        assertThat(unchanged.send(longLine + "PING\r\n").next("PONG")).isEqualTo("PONG");
    }

    @Test
    void eachConnectionUsesTheLatestReadableCredentials() throws IOException {
        String text =
                "---A---\n%s\n---B---\n---C---\nSUAHP2LAGFBQVW3T7Y3KLTPEHO34JKPXUNY25SYDF4ZEVBJAIR7U36P2PI\n---D---\n";
        Path file = Files.writeString(directory.resolve("edge.creds"), text.replace("%s", "old"));
        ServerSocket hub = fakeHub();
        edge(url(hub) + ", credentials: '" + file + "'");
        Peer link = peer(hub.accept());
        assertThat(link.admit()).contains("\"jwt\":\"old\"");

        for (String content : List.of(text.replace("%s", "renewed"), "half written")) {
            Files.writeString(file, content);
            link.socket().close();
            link = peer(hub.accept());
            assertThat(link.admit()).contains("\"jwt\":\"renewed\"");
        }
    }

    private Peer upgrade(Node hub) throws IOException {
        return dial(hub.webSocketPort()).send("""
            GET /leafnode HTTP/1.1\r
            Host: hub\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            Sec-WebSocket-Version: 13\r
            Nats-No-Masking: true\r
            \r
            """);
    }

    @Test
    void webSocketDoesNotBypassAMissingOrVerifyingLeafListener() throws IOException {
        String verifying = "leafnodes { listen: '127.0.0.1:-1', tls { verify: true, " + CERTIFICATE + " } }";
        for (String leafNodes : List.of("", verifying)) {
            assertThat(upgrade(start(WEBSOCKET.formatted("no_tls: true") + leafNodes))
                            .next("HTTP"))
                    .contains("403");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            authorization { token: t } |             | Authorization Violation
                                       | LEAFNODE    | Authorization Violation
                                       | LEAFNODE_WS | connect_info
            """)
    void aLeafNodeOnWebSocketNeedsItsOwnPermission(@Nullable String listener, @Nullable String type, String answer)
            throws IOException {
        Peer leaf = upgrade(start(LEAF_LISTENER
                + WEBSOCKET.formatted("no_tls: true\n" + Objects.toString(listener, ""))
                + (type == null
                        ? ""
                        : "authorization { users: [{ user: u, password: p, connection_types: [" + type + "] }] }")));
        assertThat(leaf.in().lines().filter(line -> line.contains("INFO")).findFirst())
                .isPresent();
        String connect = "CONNECT {\"user\":\"u\",\"pass\":\"p\"}\r\n";

        leaf.socket().getOutputStream().write(new byte[] {(byte) 0x82, (byte) connect.length()});

        assertThat(leaf.send(connect)
                        .in()
                        .lines()
                        .filter(line -> line.contains("INFO") || line.contains("-ERR"))
                        .findFirst()
                        .orElse(""))
                .contains(answer);
    }

    @Test
    void aClusterNameAloneOpensNoPortUnlessTheStoreMayBelongToACluster() throws IOException {
        ServerSocket hub = fakeHub();
        Node edge = start("jetstream: on, cluster { name: edges }, leafnodes { remotes: [{ " + url(hub) + " }] }");

        assertThat(peer(hub.accept()).admit()).contains("\"cluster\":\"edges\"");
        assertThat(Objects.requireNonNull(edge.backend()).routes()).isEmpty();
        assertThat(edge.reload()).isEmpty();

        Files.delete(edge.config().jetStream().storeDirectory().resolve("standalone-leaf"));
        assertThat(edge.reload().orElse("")).contains("not supported for Cluster", "0.0.0.0:6222");
    }
}
