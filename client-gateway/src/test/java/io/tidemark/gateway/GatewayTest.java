package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.limit.AccountConnections;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GatewayTest {
    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    /** Joins the lines, each followed by its line terminator. */
    private static String wire(String... lines) {
        return String.join("\r\n", lines) + "\r\n";
    }

    @Test
    void infoComesFirst() throws IOException {
        RawClient client = gateway.silent();

        assertThat(client.line())
                .startsWith("INFO {\"server_id\":\"NTEST\",\"server_name\":\"test\"")
                .contains("\"proto\":1", "\"headers\":true", "\"max_payload\":1048576", "\"port\":" + gateway.port())
                .doesNotContain("auth_required")
                .endsWith("} \r\n");
    }

    @Test
    void aMessageReachesEveryPlainSubscriberAndOneOfEachQueue() throws IOException {
        RawClient subscriber = gateway.client();
        subscriber.send("SUB a.* 1\r\nSUB a.> 2\r\nSUB a.b q 3\r\nSUB a.* q 4\r\nSUB b 5\r\n");
        subscriber.barrier();
        RawClient publisher = gateway.client();

        publisher.send("PUB a.b in 5\r\nhello\r\n");
        publisher.barrier();
        String received = subscriber.barrier();

        assertThat(received).contains("MSG a.b 1 in 5\r\nhello\r\n", "MSG a.b 2 in 5\r\nhello\r\n");
        assertThat(received.contains("MSG a.b 3 ") ^ received.contains("MSG a.b 4 "))
                .isTrue();
        assertThat(received).doesNotContain(" 5 in");
    }

    @Test
    void messagesOfOnePublisherStayInOrderOverLoops() throws IOException {
        List<RawClient> subscribers = List.of(gateway.client(), gateway.client(), gateway.client());
        for (RawClient subscriber : subscribers) {
            subscriber.send("SUB n 1\r\n");
            subscriber.barrier();
        }
        StringBuilder burst = new StringBuilder();
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < 5000; i++) {
            burst.append("PUB n ")
                    .append(("" + i).length())
                    .append("\r\n")
                    .append(i)
                    .append("\r\n");
            expected.append("MSG n 1 ")
                    .append(("" + i).length())
                    .append("\r\n")
                    .append(i)
                    .append("\r\n");
        }

        gateway.client().send(burst.toString());

        for (RawClient subscriber : subscribers) {
            assertThat(subscriber.lines(10_000)).isEqualTo(expected.toString());
        }
    }

    @Test
    void headersAreStrippedForClientsWithoutHeaderSupport() throws IOException {
        RawClient plain = gateway.stranger();
        plain.send("CONNECT {\"verbose\":false}\r\nSUB h 1\r\n");
        plain.barrier();
        RawClient publisher = gateway.client();
        publisher.send("SUB h 9\r\nHPUB h 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\n");

        assertThat(publisher.lines(5)).isEqualTo("HMSG h 9 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\n");
        assertThat(plain.lines(2)).isEqualTo("MSG h 1 2\r\nhi\r\n");
    }

    @Test
    void bytesThatAreNotUtf8StayAsTheyAre() throws IOException {
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"name\":\"caf\u00e8\"}\r\n");
        client.send("SUB caf\u00e8 \u00e8\r\nSUB caf\u00e9 \u00e9\r\n");
        client.barrier();

        client.send("PUB caf\u00e8 \u00ff 0\r\n\r\n");

        assertThat(client.barrier()).isEqualTo("MSG caf\u00e8 \u00e8 \u00ff 0\r\n\r\n");
    }

    @Test
    void aRequestWithoutSubscribersGetsNoResponders() throws IOException {
        RawClient client = gateway.client();

        client.send("SUB in.* 1\r\nPUB nobody in.1 2\r\nhi\r\nPUB a..b in.2 0\r\n\r\n");

        assertThat(client.lines(5)).isEqualTo("HMSG in.1 1 38 38\r\nNATS/1.0 503\r\nNats-Subject: nobody\r\n\r\n\r\n");
        assertThat(client.line()).isEqualTo("HMSG in.2 1 36 36\r\n");
    }

    @Test
    void aSubscriptionIsRemovedAfterItsMaximum() throws IOException {
        RawClient client = gateway.client();

        client.send(
                "SUB a 1\r\nUNSUB 1 2\r\nPUB a 1\r\n1\r\nPUB a 1\r\n2\r\nPUB a 1\r\n3\r\nSUB b 1\r\nPUB b 1\r\n4\r\n");

        assertThat(client.barrier()).isEqualTo("MSG a 1 1\r\n1\r\nMSG a 1 1\r\n2\r\nMSG b 1 1\r\n4\r\n");
    }

    @Test
    void verboseConfirmsEverythingButPings() throws IOException {
        RawClient client = gateway.stranger();

        client.send("SUB a 1\r\nCONNECT {\"pedantic\":true}\r\nSUB a 1\r\nPUB a.* 0\r\n\r\nUNSUB 7\r\nSUB a..b 2\r\n");

        String ok = "+OK\r\n";
        assertThat(client.barrier())
                .isEqualTo(ok.repeat(3) + "-ERR 'Invalid Publish Subject'\r\n" + ok.repeat(2)
                        + "-ERR 'Invalid Subject'\r\n");
    }

    @Test
    void withoutEchoOwnMessagesDoNotComeBack() throws IOException {
        RawClient client = gateway.stranger();

        client.send("CONNECT {\"verbose\":false,\"echo\":false}\r\nSUB a 1\r\nPUB a 0\r\n\r\n");

        assertThat(client.barrier()).isEmpty();
    }

    @Test
    void theFirstPingIsFollowedByConnectInfo() throws IOException {
        RawClient client = gateway.stranger();

        client.send("CONNECT {\"verbose\":false,\"protocol\":1}\r\n");

        assertThat(client.barrier()).isEmpty();
        assertThat(client.line()).contains("\"connect_info\":true,\"remote_account\":\"$G\"");
        assertThat(client.barrier()).isEmpty();
    }

    @Test
    void newAddressesAreAnnounced() throws IOException {
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"protocol\":1}\r\n");
        client.barrier();
        client.line();

        gateway.get().connectUrls(List.of("a:1", "b:2"), List.of());

        assertThat(client.line()).contains("\"connect_urls\":[\"a:1\",\"b:2\"]").doesNotContain("connect_info");
    }

    @Test
    void protocolErrorsCloseWithTheirText() throws IOException {
        assertThat(closing("PUB a 2000000\r\n")).isEqualTo("-ERR 'Maximum Payload Violation'\r\n");
        assertThat(closing("NOTHING\r\n")).isEqualTo("-ERR 'Unknown Protocol Operation'\r\n");
        assertThat(closing("PUB a -1\r\n")).isEmpty();
        assertThat(closing("HPUB a 12 12\r\nNATS/1.0\r\n\r\n\r\n")).isEmpty();
        assertThat(closing("CONNECT {\r\n")).isEmpty();
        assertThat(closing("CONNECT {\"verbose\":false,\"protocol\":2}\r\n"))
                .isEqualTo("-ERR 'invalid client protocol'\r\n");
        assertThat(closing("CONNECT {\"verbose\":false,\"no_responders\":true}\r\n"))
                .isEqualTo("-ERR 'no responders requires headers support'\r\n");
        assertThat(closing("CONNECT {\"verbose\":false,\"user\":7}\r\n")).isEmpty();
        assertThat(closing("SUB " + "a".repeat(5000))).isEqualTo("-ERR 'maximum control line exceeded'\r\n");
    }

    private String closing(String input) throws IOException {
        RawClient client = gateway.stranger();
        client.send(input);
        return client.rest();
    }

    @Test
    void reservedSubjectsAreRefused() throws IOException {
        RawClient client = gateway.client();

        client.send("PUB a $JS.ACK.x 0\r\n\r\nPUB $NRG.x 0\r\n\r\nSUB a _sys_ 1\r\nPUB a $JSON 0\r\n\r\n");
        client.send("PUB time $JS.API.STREAM.DELETE.ORDERS 0\r\n\r\nPUB a $GR.x 0\r\n\r\n");

        assertThat(client.barrier())
                .isEqualTo(wire(
                        "-ERR 'Permissions Violation for Publish with Reply of \"$JS.ACK.x\"'",
                        "-ERR 'Permissions Violation for Publish to \"$NRG.x\"'",
                        "-ERR 'Permissions Violation for Subscription to \"a\" using queue \"_sys_\"'",
                        "-ERR 'Permissions Violation for Publish with Reply of \"$JS.API.STREAM.DELETE.ORDERS\"'",
                        "-ERR 'Permissions Violation for Publish with Reply of \"$GR.x\"'"));
    }

    @Test
    void credentialsAreChecked() throws IOException {
        gateway.restart(AuthConfig.of(Map.of("u", new Login("secret", User.of("u", "A")))));

        assertThat(closing("PING\r\n")).isEqualTo("-ERR 'Authorization Violation'\r\n");
        assertThat(closing("CONNECT {\"user\":\"u\",\"pass\":\"no\"}\r\n"))
                .isEqualTo("-ERR 'Authorization Violation'\r\n");
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"user\":\"u\",\"pass\":\"secret\"}\r\nSUB a 1\r\nPUB a 0\r\n\r\n");
        assertThat(client.barrier()).isEqualTo("MSG a 1 0\r\n\r\n");
    }

    @Test
    void bcryptPasswordsAreChecked() throws IOException {
        String hash = BCrypt.withDefaults().hashToString(4, "right".toCharArray());
        gateway.restart(new AuthConfig(Map.of(), Map.of(), hash, "", "$SYS", false, Map.of()));

        assertThat(closing("CONNECT {\"auth_token\":\"wrong\"}\r\n")).isEqualTo("-ERR 'Authorization Violation'\r\n");
        assertThat(closing("CONNECT {\"auth_token\":\"" + hash + "\"}\r\n"))
                .isEqualTo("-ERR 'Authorization Violation'\r\n");
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"auth_token\":\"right\"}\r\nSUB a 1\r\nPUB a 0\r\n\r\n");
        assertThat(client.barrier()).isEqualTo("MSG a 1 0\r\n\r\n");
    }

    @Test
    void anAccountLimitsItsConnectionsAndTheirSubscriptionsAndPayloads() throws IOException {
        Account account = new Account("A", new ClientLimits(2, -1, 3, 10), null);
        Map<String, Login> logins = Map.of("a", new Login("", User.of("a", "A")));
        gateway.restart(new AuthConfig(logins, Map.of(), "", "a", "$SYS", false, Map.of("A", account)));
        RawClient one = gateway.client();
        RawClient two = gateway.client();

        one.send("SUB a 1\r\nSUB b 2\r\n");
        assertThat(one.barrier()).isEmpty();
        two.send("SUB a 1\r\nSUB b 2\r\nSUB c 3\r\nSUB d 4\r\n");
        assertThat(two.barrier()).isEqualTo("-ERR 'maximum subscriptions exceeded'\r\n");
        assertThat(closing("CONNECT {\"verbose\":false}\r\n"))
                .isEqualTo("-ERR 'maximum account active connections exceeded'\r\n");
        two.send("PUB a 11\r\n");
        assertThat(two.rest()).isEqualTo("-ERR 'Maximum Payload Violation'\r\n");
        one.send("SUB c 3\r\n");
        assertThat(one.barrier()).isEmpty();
    }

    @Test
    void aClientWithoutConnectCountsAgainstItsAccount() throws IOException {
        gateway.restart(limitedTo(1));
        gateway.client();

        assertThat(closing("SUB a 1\r\n")).isEqualTo("-ERR 'maximum account active connections exceeded'\r\n");
    }

    @Test
    void aClientIsToldItsPayloadLimitAndClosedIfItHasMoreSubscriptionsThanANewLimitAllows() throws IOException {
        gateway.restart(limitedTo(new ClientLimits(-1, -1, -1, 100)));
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"protocol\":1}\r\nSUB a 1\r\nSUB b 2\r\n");
        client.barrier();
        assertThat(client.line()).contains("\"max_payload\":100,");

        gateway.get()
                .reload(
                        GatewayMain.config(-1, limitedTo(new ClientLimits(-1, -1, 1, 100)))
                                .settings(),
                        List.of());

        assertThat(client.rest()).endsWith("-ERR 'maximum subscriptions exceeded'\r\n");
    }

    @Test
    void aDeniedSubjectIsNotSeenInAConsumersMessage() throws IOException {
        User user = new User("a", "A", SubjectPermissions.ALL, new SubjectPermissions(null, List.of("secret.>")), null);
        gateway.restart(AuthConfig.of(Map.of("a", new Login("", user))).withNoAuthUser("a"));
        RawClient client = gateway.client();
        client.send("SUB > 1\r\n");
        client.barrier();

        for (String stored : List.of("secret.a", "open.a")) {
            gateway.get().outbox().deliver("A", "deliver", null, stored, "", Bytes.EMPTY, Bytes.EMPTY);
        }

        assertThat(client.barrier()).isEqualTo("MSG open.a 1 0\r\n\r\n");
    }

    private static AuthConfig limitedTo(int connections) {
        return limitedTo(new ClientLimits(connections, -1, -1, -1));
    }

    private static AuthConfig limitedTo(ClientLimits limits) {
        Account account = new Account("A", limits, null);
        return new AuthConfig(
                Map.of("a", new Login("", User.of("a", "A"))), Map.of(), "", "a", "$SYS", false, Map.of("A", account));
    }

    @Test
    void aClientIsNotRefusedForAConnectionThatHasLeftAnotherNode() throws IOException {
        gateway.restart(limitedTo(1));
        AccountConnections counts = gateway.get().sessions().accounts();
        counts.elsewhere(Map.of("A", 1L));
        counts.recountBy(() -> CompletableFuture.runAsync(() -> counts.elsewhere(Map.of())));
        RawClient client = gateway.stranger();

        client.send(RawClient.CONNECT + "PING\r\n");

        assertThat(client.line()).isEqualTo("PONG\r\n");
    }

    @Test
    void aLoweredLimitClosesAsManyOfTheAccountsClientsAsItMust() throws IOException {
        gateway.restart(limitedTo(5));
        for (int i = 0; i < 5; i++) {
            gateway.client();
        }

        gateway.get().reload(GatewayMain.settings(limitedTo(2)), List.of(ListenerConfig.plain("127.0.0.1", -1)));

        await("three are closed")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> gateway.get().sessions().closed().size() == 3);
        assertThat(gateway.get().sessions().accounts().limitedHere()).isEqualTo(Map.of("A", 2L));
    }

    @Test
    void anotherAccountReceivesNothing() throws IOException {
        gateway.restart(AuthConfig.of(
                        Map.of("a", new Login("", User.of("a", "A")), "b", new Login("", User.of("b", "B"))))
                .withNoAuthUser("b"));
        RawClient a = gateway.stranger();
        a.send("CONNECT {\"verbose\":false,\"user\":\"a\"}\r\nSUB > 1\r\n");
        a.barrier();
        RawClient b = gateway.client();
        b.send("SUB > 1\r\nPUB x 0\r\n\r\n");

        assertThat(b.barrier()).isEqualTo("MSG x 1 0\r\n\r\n");
        assertThat(a.barrier()).isEmpty();
    }

    @Test
    void permissionsRefuseAndFilter() throws IOException {
        User limited = new User(
                "u",
                "A",
                new SubjectPermissions(List.of("ok.*"), List.of("ok.no")),
                new SubjectPermissions(List.of("ok.>", "q.> workers"), List.of("ok.secret")),
                null);
        gateway.restart(AuthConfig.of(Map.of("u", new Login("", limited), "free", new Login("", User.of("free", "A"))))
                .withNoAuthUser("free"));
        RawClient client = gateway.stranger();
        client.send(wire(
                "CONNECT {\"verbose\":false,\"user\":\"u\"}",
                "SUB ok.* 1",
                "SUB > 2",
                "SUB q.a 3",
                "SUB q.a workers 4",
                "SUB ok.secret 5",
                "PUB ok.no 0",
                "",
                "PUB other 0",
                ""));

        assertThat(client.barrier())
                .isEqualTo(wire(
                        "-ERR 'Permissions Violation for Subscription to \">\"'",
                        "-ERR 'Permissions Violation for Subscription to \"q.a\"'",
                        "-ERR 'Permissions Violation for Subscription to \"ok.secret\"'",
                        "-ERR 'Permissions Violation for Publish to \"ok.no\"'",
                        "-ERR 'Permissions Violation for Publish to \"other\"'"));
        RawClient free = gateway.client();
        free.send("PUB ok.secret 0\r\n\r\nPUB ok.a 0\r\n\r\nPUB q.a 0\r\n\r\n");
        free.barrier();
        assertThat(client.barrier()).isEqualTo("MSG ok.a 1 0\r\n\r\nMSG q.a 4 0\r\n\r\n");
    }

    @Test
    void theOutboxDeliversToTheDeliverSubjectUnderTheStoredSubject() throws IOException {
        RawClient client = gateway.client();
        client.send("SUB deliver.here 1\r\nSUB deliver.* group 2\r\n");
        client.barrier();

        boolean sent = gateway.get()
                .outbox()
                .deliver("$G", "deliver.here", null, "orders.1", "$JS.ACK.1", Bytes.EMPTY, Bytes.utf8("x"));

        assertThat(sent).isTrue();
        assertThat(client.lines(4)).isEqualTo("MSG orders.1 1 $JS.ACK.1 1\r\nx\r\nMSG orders.1 2 $JS.ACK.1 1\r\nx\r\n");
        assertThat(gateway.get().outbox().hasInterest("$G", "deliver.here", "group"))
                .isTrue();
        assertThat(gateway.get().outbox().hasInterest("$G", "deliver.here", "other"))
                .isFalse();
        assertThat(gateway.get().outbox().hasInterest("$G", "elsewhere", null)).isFalse();
    }

    @Test
    void addedAndRemovedInterestIsNoticed() throws Exception {
        List<Boolean> seen = java.util.Collections.synchronizedList(new ArrayList<>());
        RawClient client = gateway.client();
        try (AutoCloseable watch = gateway.get()
                .outbox()
                .watch("$G", "in.box", () -> seen.add(gateway.get().outbox().hasInterest("$G", "in.box", null)))) {
            assertThat(watch).isNotNull();
            client.send("SUB in.* 1\r\nSUB other 2\r\nUNSUB 1\r\n");
            client.barrier();
        }
        client.send("SUB in.box 3\r\n");
        client.barrier();

        assertThat(seen).containsExactly(true, false);
    }

    @Test
    void servicesAnswerAndMayRefuse() throws IOException {
        gateway.get()
                .router()
                .addService(
                        "$JS.API.>",
                        request -> request.subject().endsWith("KNOWN") && gateway.answer(request, request.payload()));
        RawClient client = gateway.client();
        client.send("SUB in.* 1\r\nPUB $JS.API.KNOWN in.1 2\r\nhi\r\n");

        assertThat(client.lines(2)).isEqualTo("MSG in.1 1 2\r\nhi\r\n");
        client.send("PUB $JS.API.OTHER in.2 2\r\nhi\r\n");
        assertThat(client.lines(2)).contains("NATS/1.0 503");
    }

    @Test
    void monitoringCountsTheTraffic() throws IOException {
        RawClient client = gateway.client();
        client.send("SUB a 1\r\nPUB a 5\r\nhello\r\n");
        client.barrier();

        assertThat(gateway.get().sessions().count()).isEqualTo(1);
        assertThat(gateway.get().sessions().open()).singleElement().satisfies(info -> {
            assertThat(info.traffic().messagesIn()).isEqualTo(1);
            assertThat(info.traffic().bytesOut()).isEqualTo(5);
            assertThat(info.subscriptions().list())
                    .singleElement()
                    .satisfies(
                            subscription -> assertThat(subscription.subject()).isEqualTo("a"));
        });
        assertThat(gateway.get()
                        .sessions()
                        .kick(gateway.get().sessions().open().get(0).id()))
                .isTrue();
        assertThat(client.rest()).isEmpty();
        assertThat(gateway.get().sessions().closed())
                .singleElement()
                .satisfies(info -> assertThat(info.reason()).isEqualTo("Kicked"));
    }
}
