package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.GatewayConfig.ListenerSpec;
import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.LeafInfo;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.session.limit.SessionSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the leaf node listener with a raw client that acts as a leaf node. */
class LeafListenerTest {
    private final List<RawClient> connections = new ArrayList<>();
    private Gateway gateway = open(AuthConfig.OPEN);
    private int port;
    private int leafPort;

    static Gateway open(AuthConfig auth) {
        return open(auth, LeafSettings.DEFAULT);
    }

    private static Gateway open(AuthConfig auth, LeafSettings settings) {

        GatewayConfig clients = GatewayMain.config(-1, auth);
        Gateway opened = new Gateway(
                new GatewayConfig(
                        List.of(
                                clients.listeners().get(0),
                                new ListenerSpec(new ListenerConfig("127.0.0.1", -1, null, false, null, settings), "")),
                        clients.eventLoops(),
                        clients.identity(),
                        "",
                        "hub",
                        "",
                        false,
                        clients.settings()),
                SessionListener.NONE);
        opened.streamsThrough(GatewayMain.NO_STREAMS);
        return opened;
    }

    @BeforeEach
    void listen() {
        List<Integer> ports = gateway.open();
        port = ports.get(0);
        leafPort = ports.get(1);
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient connection : connections) {
            connection.close();
        }
        gateway.close();
    }

    private RawClient client() throws IOException {
        RawClient client = RawClient.connected(port);
        connections.add(client);
        return client;
    }

    private RawClient stranger() throws IOException {
        RawClient stranger = new RawClient(leafPort);
        connections.add(stranger);
        assertThat(stranger.line()).startsWith("INFO ").contains("\"leafnode_urls\":[", "\"nonce\":\"");
        return stranger;
    }

    /** A leaf that has authenticated but sent no interest yet. */
    private RawClient leaf(String name, String more) throws IOException {
        RawClient leaf = stranger();
        leaf.send("CONNECT {\"name\":\"" + name + "\",\"remote_account\":\"$G\",\"headers\":true,\"protocol\":2" + more
                + "}\r\n");
        assertThat(leaf.line()).startsWith("INFO ").contains("\"connect_info\":true");
        return leaf;
    }

    private static String next(RawClient connection, String start) throws IOException {
        String line = connection.line();
        while (!line.startsWith(start)) {
            assertThat(line).as("waiting for %s", start).isNotEmpty();
            line = connection.line();
        }
        return line;
    }

    @Test
    void interestIsPropagatedInBothDirections() throws IOException {
        RawClient leaf = leaf("edge", "");
        RawClient client = client();

        client.send("SUB news 1\r\nSUB jobs workers 2\r\n");
        client.barrier();
        assertThat(List.of(next(leaf, "LS+ "), next(leaf, "LS+ "), next(leaf, "LS+ ")))
                .contains("LS+ news\r\n", "LS+ jobs workers 1\r\n");

        leaf.send("LMSG news 5\r\nhello\r\nHMSG news re 12 14\r\nNATS/1.0\r\n\r\nhi\r\n");
        assertThat(client.lines(2)).isEqualTo("MSG news 1 5\r\nhello\r\n");
        assertThat(client.line()).isEqualTo("HMSG news 1 re 12 14\r\n");

        client.send("UNSUB 1\r\n");
        assertThat(next(leaf, "LS")).isEqualTo("LS- news\r\n");
    }

    @Test
    void aLeafBelowTheMinimumVersionIsRefused() throws IOException {
        gateway.close();
        gateway = open(AuthConfig.OPEN, new LeafSettings("2.10.0", false));
        listen();

        leaf("new", ",\"version\":\"2.10.0-RC.1\"");
        RawClient old = stranger();
        old.send("CONNECT {\"name\":\"old\",\"version\":\"2.9.25\",\"protocol\":2}\r\n");

        assertThat(next(old, "-ERR")).contains("minimum version required is \"2.10.0\"");
    }

    @Test
    void anIsolatedLeafLearnsOnlyTheHubsOwnInterest() throws IOException {
        gateway.close();
        gateway = open(AuthConfig.OPEN, new LeafSettings("", true));
        listen();
        RawClient other = leaf("other", "");
        other.send("LS+ theirs\r\n");
        next(other, "LS+ $LDS.");
        other.barrier();
        RawClient leaf = leaf("edge", "");
        next(leaf, "LS+ $LDS.");
        leaf.barrier();

        client().send("SUB ours 1\r\n");

        assertThat(next(leaf, "LS+ ")).isEqualTo("LS+ ours\r\n");
    }

    @Test
    void aMessageGoesToALeafOnceWithItsQueueGroups() throws IOException {
        RawClient leaf = leaf("edge", "");
        leaf.send("LS+ orders.*\r\nLS+ orders.1 workers 3\r\n");
        next(leaf, "LS+ $LDS.");
        leaf.barrier();

        client().send("PUB orders.1 re 2\r\nhi\r\nPUB orders.2 2\r\nho\r\n");

        assertThat(next(leaf, "LMSG")).isEqualTo("LMSG orders.1 + re workers 2\r\n");
        assertThat(next(leaf, "LMSG")).isEqualTo("LMSG orders.2 2\r\n");
    }

    @Test
    void aLeafGetsNoUnwantedMessages() throws IOException {
        RawClient leaf = leaf("edge", ",\"deny_pub\":[\"orders.1\"]");
        leaf.send("LS+ orders.*\r\n");
        next(leaf, "LS+ $LDS.");
        leaf.barrier();

        client().send("PUB orders.1 2\r\nhi\r\nPUB orders.2 2\r\nho\r\n");

        assertThat(next(leaf, "LMSG")).isEqualTo("LMSG orders.2 2\r\n");
        assertThat(gateway.sessions().leafs())
                .extracting(LeafInfo::droppedMessages)
                .containsExactly(1L);
    }

    @Test
    void aLeafCannotNameAnotherAccountAsTheSenderOfARequest() throws IOException {
        RawClient client = client();
        client.send("SUB service 1\r\n");
        client.barrier();
        String headers = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"ADMIN\",\"rtt\":5}\r\n\r\n";

        leaf("edge", "").send("HMSG service re %1$d %1$d\r\n%2$s\r\n".formatted(headers.length(), headers));

        assertThat(next(client, "Nats-Request-Info"))
                .contains("\"acc\":\"$G\"", "\"rtt\":5")
                .doesNotContain("ADMIN");
    }

    @Test
    void aClientRespondsToAGatewayOnlyIfTheOtherSideAsksForIt() throws IOException {
        String response = "PUB _GR_.abcdef.ghijkl._INBOX.1 0\r\n\r\n";
        RawClient client = client();
        client.send(response);
        assertThat(client.barrier()).contains("Permissions Violation");
        RawClient leaf = leaf("edge", "");
        leaf.send("LS+ _GR_.>\r\n");
        leaf.barrier();

        client.send(response);

        assertThat(next(leaf, "LMSG")).isEqualTo("LMSG _GR_.abcdef.ghijkl._INBOX.1 0\r\n");
    }

    @Test
    void aLeafDoesNotCountTowardMaxConnections() throws IOException {
        leaf("edge", "");
        RawClient client = client();
        SessionLimits limits = SessionLimits.DEFAULT;
        SessionLimits oneClient = new SessionLimits(
                limits.maxControlLine(), limits.maxPayload(), limits.maxPendingBytes(), 1, 0, 0, 2, limits.times());

        gateway.reload(
                new SessionSettings(
                        oneClient, GatewayMain.settings(AuthConfig.OPEN).authenticator()),
                List.of());

        client.barrier();
        assertThat(client.barrier()).isEmpty();
        assertThat(gateway.sessions().count()).isEqualTo(1);
    }

    @Test
    void aServersOwnInterestComingBackIsDetectedAsALoop() throws IOException {
        RawClient leaf = leaf("edge", "");

        leaf.send(next(leaf, "LS+ $LDS."));

        assertThat(leaf.rest()).contains("-ERR 'Loop detected for leafnode account=\"$G\"");
    }

    @Test
    void aClientOnTheLeafPortIsRefused() throws IOException {
        RawClient client = stranger();

        client.send("CONNECT {\"lang\":\"go\",\"version\":\"1\"}\r\n");

        assertThat(client.rest()).isEqualTo("-ERR 'attempted to connect to leaf node port'\r\n");
    }

    @Test
    void aLeafFromTheSameClusterIsRefused() throws IOException {
        RawClient leaf = stranger();

        leaf.send("CONNECT {\"name\":\"edge\",\"cluster\":\"hub\"}\r\n");

        assertThat(leaf.rest()).isEqualTo("-ERR 'remote leafnode has same cluster name'\r\n");
    }

    @Test
    void aReconnectingLeafReplacesItsOldConnection() throws IOException {
        RawClient former = leaf("edge", "");
        leaf("other", "");

        leaf("edge", "");

        assertThat(former.rest()).doesNotContain("-ERR");
        assertThat(gateway.sessions().leafs()).extracting(LeafInfo::server).containsExactlyInAnyOrder("other", "edge");
    }

    @Test
    void aConsumersMessageShowsTheSubjectItWasStoredUnder() throws IOException {
        RawClient leaf = leaf("edge", "");
        RawClient client = client();
        client.send("SUB inbox 1\r\n");
        client.barrier();

        leaf.send("LMSG inbox $JS.ACK.S.C@D.1.1.1.1.0@orders.1 2\r\nhi\r\n");

        assertThat(client.line()).isEqualTo("MSG orders.1 1 $JS.ACK.S.C@D.1.1.1.1.0 2\r\n");
    }

    @Test
    void aLeafHasThePermissionsOfItsUser() throws IOException {
        gateway.close();
        User user = new User(
                "edge",
                "$G",
                new SubjectPermissions(List.of("up.>"), List.of()),
                new SubjectPermissions(List.of("down.>"), List.of()),
                null);
        gateway = open(AuthConfig.of(Map.of("edge", new Login("pw", user), "c", new Login("pw", User.of("c", "$G")))));
        listen();
        RawClient nobody = stranger();
        nobody.send("CONNECT {\"name\":\"edge\"}\r\n");
        assertThat(nobody.rest()).isEqualTo("-ERR 'Authorization Violation'\r\n");

        String login = ",\"user\":\"edge\",\"pass\":\"pw\"";
        RawClient publisher = leaf("one", login);
        publisher.send("LMSG up.1 0\r\n\r\nLMSG down.1 0\r\n\r\n");
        assertThat(publisher.rest()).contains("-ERR 'Permissions Violation for Publish to \"down.1\"'");
        RawClient subscriber = leaf("two", login);
        subscriber.send("LS+ down.1\r\nLS+ up.1\r\n");
        assertThat(subscriber.rest()).contains("-ERR 'Permissions Violation for Subscription to \"up.1\"'");
    }

    @Test
    void anAccountLimitsItsLeafsApartFromItsClients() throws IOException {
        gateway.close();
        Account account = new Account("A", new ClientLimits(1, 1, -1, -1), null);
        gateway = open(new AuthConfig(
                Map.of("a", new Login("pw", User.of("a", "A"))),
                Map.of(),
                "",
                "a",
                "$SYS",
                false,
                Map.of("A", account)));
        listen();
        String login = ",\"user\":\"a\",\"pass\":\"pw\"";
        leaf("one", login);

        assertThat(client().barrier()).isEmpty();
        RawClient second = stranger();
        second.send("CONNECT {\"name\":\"two\"" + login + "}\r\n");
        assertThat(second.rest()).isEqualTo("-ERR 'maximum account active connections exceeded'\r\n");
    }

    private static AuthConfig edgeThatMayPublish(String... subjects) {
        User user = new User(
                "edge", "$G", new SubjectPermissions(List.of(subjects), List.of()), SubjectPermissions.ALL, null);
        return AuthConfig.of(Map.of("edge", new Login("pw", user)));
    }

    private RawClient restrictedLeaf() throws IOException {
        gateway.close();
        gateway = open(edgeThatMayPublish("up.>"));
        listen();
        RawClient leaf = leaf("edge", ",\"user\":\"edge\",\"pass\":\"pw\"");
        leaf.barrier();
        return leaf;
    }

    @Test
    void aLeafNeedsPermissionToAck() throws IOException {
        RawClient leaf = restrictedLeaf();

        leaf.send("LMSG $JS.ACK.S.C.1.1.1.1.0 0\r\n\r\nLMSG down 0\r\n\r\n");

        assertThat(leaf.rest()).contains("Permissions Violation for Publish to \"$JS.ACK.");
    }

    @Test
    void aLeafIsDisconnectedWithoutAnErrorWhenItsPermissionsChange() throws IOException {
        RawClient leaf = restrictedLeaf();

        gateway.reload(GatewayMain.settings(edgeThatMayPublish("up.1")), List.of());

        assertThat(leaf.rest()).doesNotContain("-ERR");
    }
}
