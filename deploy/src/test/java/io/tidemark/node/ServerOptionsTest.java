package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.access.jwt.TrustedOperators;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.listener.HubTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effect of top-level keys on running nodes, also at a reload. */
class ServerOptionsTest extends ConfiguredNodes {
    private static final String PROXY = "PROXY TCP4 192.0.2.1 192.0.2.2 7 4222\r\n";

    private Socket dial(Node node, String first) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort());
        opened.push(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(first.getBytes(UTF_8));
        return socket;
    }

    private static BufferedReader lines(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "false", "true", "'1m'"})
    void aProxyHeaderGivesTheClientsAddress(String handshakeFirst) throws IOException {
        boolean isPlain = handshakeFirst.equals("plain");
        Node node = start("proxy_protocol: false\n"
                + (isPlain ? "" : "tls { %s, timeout: 30, first: %s }".formatted(CERTIFICATE, handshakeFirst)));
        assertThat(reload(node, "protocol: false", "protocol: true")).isEqualTo("applied");

        Socket socket = dial(node, PROXY);
        if (isPlain || handshakeFirst.equals("false")) {
            assertThat(lines(socket).readLine()).startsWith("INFO").doesNotContain("client_ip");
        }
        if (!isPlain) {
            socket = HubTls.of(TLS.resolve("ca.pem"), null, null).encrypt(socket, "localhost", node.clientPort());
        }
        socket.getOutputStream().write("CONNECT {\"protocol\":1}\r\nPING\r\n".getBytes(UTF_8));

        assertThat(lines(socket)
                        .lines()
                        .filter(line -> line.contains("connect_info"))
                        .findFirst()
                        .orElseThrow())
                .contains("\"client_ip\":\"192.0.2.1\"");
    }

    @Test
    void aProxyHeaderIsRefusedByDefault() throws IOException {
        assertThat(lines(dial(start("debug: false"), PROXY + "PING\r\n"))
                        .lines()
                        .limit(2))
                .doesNotContain("PONG");
    }

    @Test
    void withoutHeaderSupportNewClientsGetOnlyPayloads() throws IOException {
        Node node = start("no_header_support: false");
        RawClient earlier = connect(node, "{\"headers\":true}");
        assertThat(reload(node, "false", "true")).isEqualTo("applied");
        RawClient later = connect(node, "{\"headers\":true}");
        later.subscribe("a");

        earlier.send("HPUB a 12 14\r\nNATS/1.0\r\n\r\nhi\r\n");

        assertThat(later.message()).isEqualTo("a hi");
        BufferedReader refused = lines(dial(node, "CONNECT {\"headers\":true,\"no_responders\":true}\r\n"));
        assertThat(refused.readLine()).contains("\"headers\":false");
        assertThat(refused.readLine()).contains("no responders requires headers support");
    }

    @Test
    void withoutASystemAccountSysIsAnOrdinaryName() throws IOException {
        Node node = start("no_sys_acc: true, no_auth_user: s, accounts { $SYS { users: [{user: s, password: p}] } }");
        RawClient client = connect(node, "{\"headers\":true,\"no_responders\":true}");
        client.subscribe("probe");

        assertThat(hasInterest(client, "$SYS.REQ.SERVER.PING")).isFalse();
        assertThat(reload(node, "true", "false")).contains("not supported for SystemAccount");
    }

    @Test
    void onlyAccountsSignedByATrustedKeyAreAdmitted() throws IOException {
        Properties tokens = new Properties();
        tokens.load(new StringReader(Files.readString(Path.of("src", "test", "resources", "operator.properties"))));
        String signer = TrustedOperators.of(
                        List.of(tokens.getProperty("operator")),
                        "",
                        Instant.now().getEpochSecond())
                .signers()
                .iterator()
                .next();
        String other = "OAG3GXZVXZADOH3CCBXHT4C7NBNVNUU2XOIBREOSFZ273WLDG77S23WJ";
        String text = "resolver_preload { %s: %s }, trusted_keys: "
                .formatted(tokens.getProperty("writer"), tokens.getProperty("writer.jwt"));
        String user = "{\"jwt\":\"" + tokens.getProperty("writer.user") + "\"}";
        Node trusting = start(text + signer);
        Node foreign = start(text + other);

        connect(trusting, user).subscribe("news");
        assertThatThrownBy(() -> connect(trusting, "{}")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> connect(foreign, user)).isInstanceOf(IOException.class);
        assertThat(reload(foreign, other, signer)).contains("not supported for TrustedOperators");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hub", ""})
    void aDefaultDomainLeadsToTheHubsStreams(String domain) throws IOException {
        Node hub = start(LEAF_LISTENER + "default_js_domain { $G: '' }, jetstream { domain: '" + domain + "' }");
        Node leaf = start("""
        jetstream { domain: edge }, no_auth_user: a, accounts { A { users: [{user: a, password: p}] } }
        default_js_domain { A: '%s' }, leafnodes { remotes: [{ %s, account: A }] }
        """.formatted(domain, remote(hub)));
        awaitInterest(leaf, "$JS.API.INFO");
        RawClient client = connect(leaf, "{}");

        assertThat(client.request("$JS.API.STREAM.CREATE.KV_b", "{\"name\":\"KV_b\",\"subjects\":[\"$KV.b.>\"]}"))
                .contains("\"did_create\":true");
        awaitInterest(leaf, "$KV.b.probe");
        assertThat(client.request("$KV.b.key", "v")).contains("\"stream\":\"KV_b\"");
        assertThat(connect(hub, "{}").request("$JS.API.STREAM.MSG.GET.KV_b", "{\"last_by_subj\":\"$KV.b.key\"}"))
                .contains("\"data\":\"dg==\"");
        assertThat(reload(leaf, "A: '", "A: 'x")).contains("not supported for JsAccDefaultDomain");
    }

    @Test
    void aDirectGetReachesTheQueueGroupInWhichNatsServerServesIt() throws IOException {
        Node node = start(LEAF_LISTENER + "default_js_domain { $G: '' }");
        try (RawClient other = new RawClient(leafPort(node), "{\"name\":\"other\"}")) {
            other.send("LS+ $JS.API.>\r\nLS+ $JS.API.DIRECT.GET.S _sys_ 1\r\nPING\r\n");
            other.awaitLine("PONG");

            connect(node, "{}").send("PUB $JS.API.DIRECT.GET.S reply 0\r\n\r\n");

            assertThat(other.awaitLine("LMSG")).endsWith("+ reply _sys_ 0");
        }
    }

    @Test
    void anIsolatingNodeTellsItsHubNothingOfItsLeafNodes() throws IOException {
        Node hub = start(LEAF_LISTENER);
        Node middle = start("leafnodes { listen: '127.0.0.1:-1', isolate: true, remotes: [{ " + remote(hub) + " }] }");
        connect(middle, "{}").subscribe("linked");
        awaitInterest(hub, "linked");
        connect(start("leafnodes { remotes: [{ " + remote(middle) + " }] }"), "{}")
                .subscribe("far");
        awaitInterest(middle, "far");
        connect(middle, "{}").subscribe("near");
        awaitInterest(hub, "near");

        RawClient client = connect(hub, "{\"headers\":true,\"no_responders\":true}");
        client.subscribe("probe");
        assertThat(hasInterest(client, "far")).isFalse();
    }

    @Test
    void aHubWithAnNkeyAdmitsOnlyItsHolder() throws IOException {
        String seed = "SUAHP2LAGFBQVW3T7Y3KLTPEHO34JKPXUNY25SYDF4ZEVBJAIR7U36P2PI";
        String key = SigningKey.ofSeed(seed).publicKey();
        Node hub = start("leafnodes { listen: '127.0.0.1:-1', authorization { nkey: " + key + " } }");
        connect(start("leafnodes { remotes: [{ " + remote(hub) + ", seed: " + seed + " }] }"), "{}")
                .subscribe("far");

        awaitInterest(hub, "far");
        int port = leafPort(hub);
        for (String login : List.of("{}", "{\"user\":\"" + key + "\"}", "{\"nkey\":\"" + key + "\"}")) {
            assertThatThrownBy(() -> new RawClient(port, login).close()).isInstanceOf(IOException.class);
        }
    }

    @Test
    void theDefaultLimitOfConsumersYieldsToTheStreamsAndTheAccounts() throws IOException {
        Node node = start("""
        jetstream { limits { default_max_consumers: 1 } }, no_auth_user: a
        accounts { A { jetstream { max_consumers: -1 }, users: [{user: a, password: p}] } }
        """);
        RawClient client = connect(node, "{}");
        client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
        client.request("$JS.API.STREAM.CREATE.OWN", "{\"name\":\"OWN\",\"max_consumers\":3}");

        assertThat(consumersThatFit(client, "S")).isEqualTo(1);
        assertThat(consumersThatFit(client, "OWN")).isEqualTo(3);
        assertThat(reload(node, "consumers: 1", "consumers: 2")).isEqualTo("applied");
        assertThat(consumersThatFit(client, "S")).isEqualTo(2);
        assertThat(reload(node, "-1", "4")).isEqualTo("applied");
        assertThat(consumersThatFit(client, "S")).isEqualTo(4);
    }

    private static int consumersThatFit(RawClient client, String stream) throws IOException {
        int count = 0;
        while (count < 9
                && !client.request(
                                "$JS.API.CONSUMER.CREATE.%s.c%d".formatted(stream, count),
                                "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"c%d\"}}"
                                        .formatted(stream, count))
                        .contains("\"err_code\":10026")) {
            count++;
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "authorization { user: secret }"})
    void aTokenInARouteLinksToANodeThatAsksForItOrForNothing(String authorization) throws IOException {
        String cluster = "cluster { name: c, listen: '127.0.0.1:-1', ";
        Node first = start(cluster + authorization + " }");
        Node second = start(cluster + "routes: ['" + Nodes.routes(first).replace("//", "//secret@") + "'] }");

        await().atMost(Program.TIMEOUT).until(() -> Nodes.linkedTo(second).contains("n0"));
    }

    @Test
    void theHostsThatClusterTlsTrustsChangeOnlyAtARestart() throws IOException {
        Node other = start("cluster { name: c, listen: '127.0.0.1:-1' }");
        Node node = start("cluster { name: c, listen: '127.0.0.1:-1', routes: [], tls { " + CERTIFICATE + " } }");

        assertThat(reload(node, "[]", "['" + Nodes.routes(other) + "']")).contains("not supported for Cluster.Routes");
    }
}
