package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results that clients see of streams and consumers. The expected values are those of nats-server. */
class JetStreamSemanticsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Node node;
    private Client client;

    @BeforeAll
    static void start() throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), """
            jetstream { domain: hub }
            no_auth_user: app
            accounts {
              SHOP { jetstream: enabled, exports: [{ service: "$JS.API.*.*.*.*" }] }
              APP {
                jetstream: enabled, users: [{ user: app, password: "" }]
                imports: [
                  { service: { account: SHOP, subject: "$JS.API.*.*.X.Y" }, to: "ask.$2.$1" }
                  { service: { account: SHOP, subject: "$JS.API.CONSUMER.INFO.OWN.c" } }
                ]
              }
            }
            """);
        nodes = new Nodes(directory);
        node = nodes.start("a", "-c", file.toString());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @BeforeEach
    void connect() {
        client = new Client(node);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void onlyAnExactSubscriptionGetsAPushConsumersMessages() {
        stream("MAIL", "");
        client.subscribe("to.>");
        client.send("SUB to.mail crew 3\r\n");
        consumer("MAIL", "'deliver_subject':'to.mail','ack_policy':'none'");
        client.request("MAIL.a", "first");
        assertThat(api("CONSUMER.INFO.MAIL.c", ""))
                .contains("\"num_pending\":1")
                .doesNotContain("\"push_bound\":true");

        try (Client worker = new Client(node)) {
            worker.send("SUB to.mail 2\r\n");
            assertThat(worker.find("MSG MAIL.a")).contains("$JS.ACK.");
        }
    }

    @Test
    void unackedMessagesFollowANewDeliverySubjectAtOnce() {
        stream("MOVED", "");
        client.request("MOVED.a", "first");
        try (Client old = new Client(node);
                Client worker = new Client(node)) {
            old.subscribe("old");
            worker.subscribe("new");
            consumer("MOVED", "'deliver_subject':'old','ack_policy':'explicit','ack_wait':3600000000000");
            old.find("first");
            old.send("UNSUB 2\r\n");
            Nodes.ask(client, "$JS.API.CONSUMER.INFO.MOVED.c", "", info -> !info.contains("\"push_bound\":true"));

            consumer("MOVED", "'deliver_subject':'new','ack_policy':'explicit','ack_wait':3600000000000");

            assertThat(worker.find("MSG MOVED.a")).contains(".MOVED.c.2.1.");
        }
    }

    @Test
    void aConsumersInfoCountsEachMessageOnce() {
        stream("WORK", "");
        IntStream.range(0, 40).forEach(i -> client.request("WORK.a", "job"));
        client.subscribe("pulled");
        for (int round = 0; round < 40; round++) {
            consumer("WORK", "'ack_policy':'explicit','ack_wait':3600000000000");
            client.send("PUB $JS.API.CONSUMER.MSG.NEXT.WORK.c pulled 2\r\n10\r\n");
            byte[] answer = api("CONSUMER.INFO.WORK.c", "").getBytes(StandardCharsets.UTF_8);
            JsonObject info = JsonObject.read(answer).orElseThrow();
            assertThat(info.number("num_pending", 0) + info.number("num_ack_pending", 0))
                    .isEqualTo(40);
            assertThat(api("CONSUMER.DELETE.WORK.c", "")).contains("\"success\":true");
        }
    }

    @Test
    void aPullThatDoesNotWaitEndsAtMaxAckPending() {
        stream("FULL", "");
        IntStream.range(0, 3).forEach(i -> client.request("FULL.a", "job"));
        consumer("FULL", "'ack_policy':'explicit','ack_wait':3600000000000,'max_ack_pending':2");
        client.subscribe("full");
        String pull = "{\"batch\":20,\"no_wait\":true,\"expires\":20000000000}";

        client.send("PUB $JS.API.CONSUMER.MSG.NEXT.FULL.c full " + pull.length() + "\r\n" + pull + "\r\n");

        assertThat(client.find("NATS/1.0")).contains("404");
    }

    @Test
    void republishedMessagesAreStoredInOrder() {
        stream("AUDIT", "");
        stream("ORDERS", ",'republish':{'src':'ORDERS.>','dest':'AUDIT.>'}");
        IntStream.rangeClosed(1, 100).forEach(i -> client.publish("ORDERS." + i, "x"));
        awaitMessages("AUDIT", 100);

        for (int i = 1; i <= 100; i++) {
            assertThat(api("STREAM.MSG.GET.AUDIT", "{'seq':" + i + "}")).contains("\"AUDIT." + i + "\"");
        }
    }

    @Test
    void republishingEverythingMeansTheTransformedSubjects() {
        assertThat(stream(
                        "IN", ",'subject_transform':{'src':'IN.>','dest':'out.>'},'republish':{'src':'>','dest':'>'}"))
                .contains("\"republish\":{\"src\":\"out.>\",\"dest\":\"out.>\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{wild-card(1)}}", "{{wildcard}}", "{{wildcard(1}}"})
    void aMistypedMappingFunctionIsRefused(String function) {
        assertThat(api(
                        "STREAM.CREATE.TYPO",
                        "{'name':'TYPO','subjects':['typo.*'],'subject_transform':{'src':'typo.*','dest':'to."
                                + function + "'}}"))
                .contains("unknown function");
    }

    @Test
    void aLaterMessageCancelsASchedule() {
        stream("PLAN", ",'allow_msg_schedules':true");
        client.send(withHeaders("PLAN.off", "Nats-Schedule: @every 2s", "Nats-Schedule-Target: PLAN.never")
                + "PUB PLAN.off 0\r\n\r\n"
                + withHeaders("PLAN.on", "Nats-Schedule: @every 2s", "Nats-Schedule-Target: PLAN.fired"));

        await().atMost(PATIENCE)
                .until(() -> api("STREAM.INFO.PLAN", "{'subjects_filter':'>'}").contains("PLAN.fired"));

        assertThat(api("STREAM.INFO.PLAN", "{'subjects_filter':'>'}")).doesNotContain("PLAN.never");
    }

    @Test
    void schedulesCannotBeCancelledByWildcard() {
        stream("WILD", ",'allow_msg_schedules':true");
        client.subscribe("answer");

        client.send(withHeaders("WILD.a answer", "Nats-Scheduler: WILD.*", "Nats-Schedule-Next: purge"));

        assertThat(client.find("\"stream\"")).contains("\"error\"");
    }

    @Test
    void aFastBatchsPingRevealsLostMessages() {
        stream("FAST", ",'allow_batched':true");
        client.subscribe("box.>");

        client.send("PUB FAST.a box.b.10.fail.1.0.$FI 0\r\n\r\nPUB FAST.a box.b.10.fail.3.4.$FI 0\r\n\r\n");

        assertThat(client.find("\"gap\"")).contains("\"last_seq\":2", "\"seq\":4");
    }

    @Test
    void edgeValuesOfRequests() {
        stream("EDGE", ",'storage':'memory','allow_direct':true");
        client.request("EDGE.a", "x");

        assertThat(api("STREAM.MSG.DELETE.EDGE", "{'seq':2}")).contains("10043");
        assertThat(api("DIRECT.GET.EDGE", "{'multi_last':['EDGE.a'],'up_to_time':'1970-01-01T00:00:00Z'}"))
                .contains("404");
        assertThat(api("STREAM.DELETE.EDGE", "{ }")).contains("\"success\":true");
    }

    @Test
    void importsApplyWithNumberedWildcardsAndUnderTheDomain() {
        stream("OWN", "");
        consumer("OWN", "'ack_policy':'explicit'");

        assertThat(client.request("ask.INFO.CONSUMER", "")).contains("consumer_info_response");
        assertThat(client.request("$JS.hub.API.CONSUMER.INFO.OWN.c", ""))
                .as("SHOP has no such stream")
                .contains("10059");
    }

    private String api(String operation, String body) {
        return client.request("$JS.API." + operation, body.replace('\'', '"'));
    }

    private String stream(String name, String more) {
        String config = "{'name':'" + name + "','subjects':['" + name + ".>']" + more + "}";
        return Nodes.ask(
                client,
                "$JS.API.STREAM.CREATE." + name,
                config.replace('\'', '"'),
                answer -> !answer.contains("error"));
    }

    private void consumer(String stream, String settings) {
        assertThat(api(
                        "CONSUMER.DURABLE.CREATE." + stream + ".c",
                        "{'stream_name':'" + stream + "','config':{'durable_name':'c'," + settings + "}}"))
                .doesNotContain("error");
    }

    private void awaitMessages(String stream, int count) {
        await().atMost(PATIENCE).until(() -> api("STREAM.INFO." + stream, "").contains("\"messages\":" + count + ","));
    }

    private static String withHeaders(String subjects, String... headers) {
        String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        return "HPUB " + subjects + " " + block.length() + " " + block.length() + "\r\n" + block + "\r\n";
    }
}
