package io.tidemark.node.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.RawClient;
import io.tidemark.node.RunningNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and events in the system account. */
class SystemAccountTest {
    private static RunningNode node;

    @BeforeAll
    static void startANode(@TempDir Path directory) throws Exception {
        node = new RunningNode(directory);
    }

    @AfterAll
    static void endIt() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"VARZ", "CONNZ", "SUBSZ", "ROUTEZ", "GATEWAYZ", "LEAFZ", "ACCOUNTZ", "JSZ", "HEALTHZ", "RAFTZ"})
    void everyEndpointAnswersWithTheServersName(String page) throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            assertThat(operator.request("$SYS.REQ.SERVER.PING." + page, ""))
                    .startsWith("{\"server\":{\"name\":\"n1\"")
                    .contains("\"data\":{");
        }
    }

    @Test
    void statusSaysHowManyServersThereAre() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            assertThat(operator.request("$SYS.REQ.SERVER.PING", ""))
                    .contains("\"statsz\":{", "\"active_servers\":1", "\"connections\":1");
        }
    }

    @Test
    void unknownRequestIsRefusedAtOnce() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            assertThat(operator.request("$SYS.REQ.SERVER.PING.PROFILEZ", ""))
                    .contains("\"error\":{\"code\":501,\"description\":\"PROFILEZ is not supported\"}");
            assertThat(operator.request("$SYS.REQ.SERVER.PING.VARZ", "[1]")).contains("\"code\":400");
        }
    }

    @Test
    void onlyServersThatMatchTheFilterAnswer() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            operator.send("SUB mine 7\r\n");
            operator.send(
                    "PUB $SYS.REQ.SERVER.PING.IDZ mine 22\r\n{\"server_name\":\"other\"}\r\n".replace("22", "23"));

            assertThat(operator.request("$SYS.REQ.SERVER.PING.VARZ", "{\"server_name\":\"n\"}"))
                    .contains("\"server_name\":\"n1\"");
            assertThat(operator.request("$SYS.REQ.SERVER.PING.VARZ", "{\"server_name\":\"n1\",\"exact_match\":true}"))
                    .contains("\"server_name\":\"n1\"");
        }
    }

    @Test
    void accountSeesOnlyItself() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM);
                RawClient other = node.connect(RunningNode.WITHOUT)) {
            assertThat(other.request("$SYS.REQ.ACCOUNT.PING.STATZ", ""))
                    .contains("\"acc\":\"B\"")
                    .doesNotContain("\"acc\":\"$SYS\"");
            assertThat(other.request("$SYS.REQ.SERVER.PING.CONNZ", "{\"account\":\"$SYS\"}"))
                    .contains("\"num_connections\":1");
            assertThat(other.request("$SYS.REQ.SERVER.PING.CONNZ", "{\"acc\":\"$SYS\",\"auth\":true}"))
                    .contains("\"account\":\"B\"")
                    .doesNotContain("$SYS");
            assertThat(operator.request("$SYS.REQ.ACCOUNT.B.CONNZ", "")).contains("\"num_connections\":1");
            assertThat(operator.request("$SYS.REQ.ACCOUNT.B.INFO", ""))
                    .contains("\"account_name\":\"B\"", "\"client_connections\":1", "\"jetstream_enabled\":false");
        }
    }

    @Test
    void everyClientMayRequestItsUserInfo() throws Exception {
        try (RawClient other = node.connect(RunningNode.WITHOUT)) {
            assertThat(other.request("$SYS.REQ.USER.INFO", ""))
                    .contains("\"data\":{\"user\":\"b\",\"account\":\"B\",\"account_name\":\"B\"}}");
        }
    }

    @Test
    void connectsAndDisconnectsAreAnnounced() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            operator.subscribe("$SYS.ACCOUNT.B.*");

            node.connect(RunningNode.WITHOUT).close();

            assertThat(operator.message())
                    .startsWith("$SYS.ACCOUNT.B.CONNECT ")
                    .contains("io.nats.server.advisory.v1.client_connect", "\"user\":\"b\"");
            assertThat(operator.message())
                    .startsWith("$SYS.ACCOUNT.B.DISCONNECT ")
                    .contains("io.nats.server.advisory.v1.client_disconnect", "\"reason\":\"Client Closed\"");
        }
    }

    @Test
    void wrongPasswordIsAnnounced() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            operator.subscribe("$SYS.SERVER.*.CLIENT.AUTH.ERR");

            assertThat(org.assertj.core.api.Assertions.catchThrowable(
                            () -> node.connect("{\"user\":\"b\",\"pass\":\"wrong\"}")))
                    .isNotNull();

            assertThat(operator.message())
                    .contains("\"reason\":\"Authentication Failure\"")
                    .doesNotContain("wrong");
        }
    }

    @Test
    void operatorCanCloseAClient() throws Exception {
        try (RawClient operator = node.connect(RunningNode.SYSTEM);
                RawClient other = node.connect(RunningNode.WITHOUT)) {
            String clients = operator.request("$SYS.REQ.ACCOUNT.B.CONNZ", "");
            String cid = clients.replaceAll(".*\"cid\":([0-9]+).*", "$1");
            String id = clients.replaceAll(".*\"server_id\":\"([^\"]+)\".*", "$1");

            assertThat(operator.request("$SYS.REQ.SERVER." + id + ".KICK", "{\"cid\":" + cid + "}"))
                    .startsWith("{\"server\":")
                    .doesNotContain("error");

            assertThat(org.assertj.core.api.Assertions.catchThrowable(() -> other.awaitLine("never")))
                    .isNotNull();
            assertThat(operator.request("$SYS.REQ.SERVER." + id + ".KICK", "{\"cid\":999999}"))
                    .contains("no such client");
        }
    }
}
