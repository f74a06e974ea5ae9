package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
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
              SHOP {
                    jetstream: enabled, users: [{ user: shop, password: shop }]
                    exports: [{ service: "$JS.API.*.*.*.*" }, { service: "$JS.API.INFO" }, { service: "TILL.>", response: stream }]
                  }
                  GUEST { users: [{ user: guest, password: guest }], imports: [{ service: { account: SHOP, subject: "$JS.API.INFO" } }] }
              APP {
                jetstream: enabled, mappings: { old: secret }
                users: [
                  { user: app, password: "" }
                  { user: careful, password: careful, permissions: { publish: { allow: ["$JS.API.>", old], deny: [secret] } } }
                  { user: reader, password: reader, permissions: { publish: { deny: ["$JS.API.STREAM.DELETE.>", "$KV.>"] } } }
                ]
                imports: [
                  { service: { account: SHOP, subject: "$JS.API.*.*.X.Y" }, to: "ask.$2.$1" }
                  { service: { account: SHOP, subject: "$JS.API.CONSUMER.INFO.OWN.c" } }
                      { service: { account: SHOP, subject: "TILL.>" } }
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
    void aScheduleStaysCancelledAfterTheCancellingMessageIsDeleted() {
        stream("OFF", ",'allow_msg_schedules':true");
        client.send(withHeaders("OFF.a", "Nats-Schedule: @every 2s", "Nats-Schedule-Target: OFF.never")
                + "PUB OFF.a 0\r\n\r\n");
        assertThat(api("STREAM.MSG.DELETE.OFF", "{'seq':2,'no_erase':true}")).contains("success");
        client.send(withHeaders("OFF.b", "Nats-Schedule: @every 2s", "Nats-Schedule-Target: OFF.fired"));

        await().atMost(PATIENCE)
                .until(() -> api("STREAM.INFO.OFF", "{'subjects_filter':'>'}").contains("OFF.fired"));

        assertThat(api("STREAM.INFO.OFF", "{'subjects_filter':'>'}")).doesNotContain("OFF.never");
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
        assertThat(api("STREAM.MSG.DELETE.EDGE", "{'seq':0}")).contains("10043");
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

    @Test
    void aMessageThatReachedMaxDeliverIsNotShownAsAcked() {
        stream("SPENT", ",'retention':'interest'");
        consumer("SPENT", "'ack_policy':'explicit','max_deliver':1,'ack_wait':100000000");
        client.request("SPENT.a", "x");
        next("SPENT");

        String info =
                Nodes.ask(client, "$JS.API.CONSUMER.INFO.SPENT.c", "", each -> each.contains("\"num_ack_pending\":0"));

        assertThat(info).contains("\"ack_floor\":{\"consumer_seq\":0,\"stream_seq\":0");
    }

    @Test
    void aResetChoosesTheLastMessageOfEachSubjectAgain() {
        stream("LAST", "");
        "aabbcc".chars().forEach(token -> client.request("LAST." + (char) token, "x"));
        consumer("LAST", "'ack_policy':'explicit','deliver_policy':'last_per_subject','filter_subject':'LAST.*'");
        client.request(next("LAST"), "+ACK");
        client.request("LAST.b", "x");

        api("CONSUMER.RESET.LAST.c", "");

        assertThat(List.of(next("LAST"), next("LAST")))
                .extracting(ack -> ack.split("\\.")[5])
                .containsExactly("6", "7");
    }

    @Test
    void aRollupThatNobodyReadsRemovesTheOlderMessages() {
        stream("ROLL", ",'retention':'interest','allow_rollup_hdrs':true");
        consumer("ROLL", "'ack_policy':'explicit','filter_subject':'ROLL.work'");
        client.request("ROLL.work", "old");

        client.send(withHeaders("ROLL.reset", "Nats-Rollup: all"));
        client.flush();

        assertThat(api("STREAM.INFO.ROLL", "")).contains("\"messages\":0,", "\"last_seq\":2,");
    }

    @Test
    void aPurgeLeavesNoGapInTheConsumerSequence() {
        for (int round = 0; round < 4; round++) {
            String name = "GAP" + round;
            stream(name, "");
            IntStream.range(0, 300).forEach(i -> client.publish(name + ".a", "x"));
            consumer(name, "'ack_policy':'explicit'");
            IntStream.range(0, 100).forEach(i -> next(name));

            api("STREAM.PURGE." + name, "");
            client.request(name + ".a", "after");

            assertThat(next(name)).contains(".c.1.301.101.");
        }
    }

    @Test
    void aFilteredConsumersPositionPassesWhatCannotCome() {
        stream("PASS", "");
        "abcabc".chars().forEach(token -> client.request("PASS." + (char) token, "x"));
        consumer(
                "PASS",
                "'ack_policy':'explicit','filter_subject':'PASS.b','deliver_policy':'by_start_time','opt_start_time':'2020-01-01T00:00:00Z'");
        assertThat(api("CONSUMER.INFO.PASS.c", "")).contains("\"delivered\":{\"consumer_seq\":0,\"stream_seq\":1");

        api("STREAM.PURGE.PASS", "{'filter':'PASS.b'}");

        assertThat(api("CONSUMER.INFO.PASS.c", "")).contains("\"delivered\":{\"consumer_seq\":0,\"stream_seq\":6");
    }

    @Test
    void aBatchsRequiredApiLevelIsCheckedAndNotStored() {
        stream("LEVEL", ",'allow_atomic':true,'allow_batched':true");
        client.subscribe("level.>");

        client.send(withHeaders(
                        "LEVEL.a",
                        "Nats-Batch-Id: b",
                        "Nats-Required-Api-Level: 2",
                        "Nats-Batch-Sequence: 1",
                        "Nats-Batch-Commit: 1")
                + withHeaders("LEVEL.a level.b.10.fail.1.2.$FI", "Nats-Required-Api-Level: 4")
                + withHeaders("LEVEL.a level.c.10.fail.1.2.$FI", "Nats-Required-Api-Level: 99"));

        client.find("10185");
        client.flush();
        assertThat(storedHeaders("LEVEL", 1))
                .contains("Nats-Batch-Id", "Nats-Batch-Commit")
                .doesNotContain("Level");
        assertThat(storedHeaders("LEVEL", 2)).isEmpty();
        assertThat(api("STREAM.INFO.LEVEL", "")).contains("\"messages\":2,");
    }

    @Test
    void aMirrorThatAllowsTtlsLaterRemovesTheExpiredMessages() {
        stream("KEYS", ",'allow_msg_ttl':true");
        String mirror = "{'name':'COPY','mirror':{'name':'KEYS'}";
        api("STREAM.CREATE.COPY", mirror + "}");
        client.send(withHeaders("KEYS.kept", "Nats-TTL: 1h") + withHeaders("KEYS.session", "Nats-TTL: 3s"));
        awaitMessages("COPY", 2);

        api("STREAM.UPDATE.COPY", mirror + ",'allow_msg_ttl':true}");

        awaitMessages("COPY", 1);
        assertThat(api("STREAM.MSG.GET.COPY", "{'seq':1}")).contains("KEYS.kept");
    }

    @Test
    void aMirrorThatAllowsTtlsLaterKeepsTheMessagesThatNeverExpire() {
        stream("AGELESS", ",'allow_msg_ttl':true");
        String mirror = "{'name':'AGING','mirror':{'name':'AGELESS'}";
        api("STREAM.CREATE.AGING", mirror + "}");
        client.send(withHeaders("AGELESS.kept", "Nats-TTL: never") + withHeaders("AGELESS.session", "Nats-TTL: 3s"));
        client.request("AGELESS.plain", "x");
        awaitMessages("AGING", 3);
        api("STREAM.UPDATE.AGING", mirror + ",'allow_msg_ttl':true}");
        awaitMessages("AGING", 2);

        api("STREAM.UPDATE.AGING", mirror + ",'allow_msg_ttl':true,'max_age':100000000}");

        await().atMost(PATIENCE)
                .until(() -> api("STREAM.MSG.GET.AGING", "{'seq':3}").contains("no message found"));
        assertThat(api("STREAM.MSG.GET.AGING", "{'seq':1}")).contains("AGELESS.kept");
    }

    @Test
    void aStreamAndItsMirrorCannotBothBeSources() {
        stream("ORIGIN", "");
        api("STREAM.CREATE.MIRROR", "{'name':'MIRROR','mirror':{'name':'ORIGIN'}}");

        assertThat(api("STREAM.CREATE.BOTH", "{'name':'BOTH','sources':[{'name':'ORIGIN'},{'name':'MIRROR'}]}"))
                .contains("detected cycle");
    }

    @Test
    void aRequestSeesWhatItsConnectionHasFlushed() {
        stream("FLUSH", "");

        for (int count = 1; count <= 50; count++) {
            client.publish("FLUSH.a", "x");
            client.flush();

            assertThat(api("STREAM.INFO.FLUSH", "")).contains("\"messages\":" + count + ",");
        }
    }

    @Test
    void eachPingGetsItsPongWhileMessagesAreInFlight() {
        stream("PINGS", "");

        client.send("PUB PINGS.a 0\r\n\r\nPING\r\nPING\r\n".repeat(10));
        IntStream.range(0, 20).forEach(i -> client.find("PONG"));

        assertThat(api("STREAM.INFO.PINGS", "")).contains("\"messages\":10,");
    }

    @Test
    void aFastBatchKeepsItsOrderCheckThroughAnImport() {
        try (Client shop = new Client(node, "shop")) {
            shop.request(
                    "$JS.API.STREAM.CREATE.TILL",
                    "{\"name\":\"TILL\",\"subjects\":[\"TILL.>\"],\"allow_batched\":true}");
            client.subscribe("till.>");

            List.of("1.0", "2.1", "4.1", "5.2")
                    .forEach(step -> client.send("PUB TILL.a till.b.10.fail." + step + ".$FI 0\r\n\r\n"));

            assertThat(client.find("\"gap\"")).contains("\"last_seq\":3", "\"seq\":4");
            client.flush();
            assertThat(shop.request("$JS.API.STREAM.INFO.TILL", "")).contains("\"messages\":2,");
            assertThat(shop.api("STREAM.MSG.GET.TILL", "{'seq':1}"))
                    .as("the sender's description isn't stored")
                    .contains("TILL.a")
                    .doesNotContain("hdrs");
        }
    }

    @Test
    void anAccountThatImportsPartOfTheApiGetsNoRespondersForTheRest() {
        try (Client guest = new Client(node, "guest")) {
            assertThat(guest.request("$JS.API.INFO", "")).doesNotContain("\"error\"");
            assertThat(guest.request("$JS.API.CONSUMER.INFO.S.c", "")).isEqualTo("NATS/1.0 503");
        }
    }

    @Test
    void aResetRepeatsNothingThatAConsumerWithoutAcksHasJustDelivered() {
        stream("JUST", "");
        client.request("JUST.a", "x");
        consumer("JUST", "'ack_policy':'none'");
        next("JUST");

        assertThat(api("CONSUMER.RESET.JUST.c", "")).contains("\"reset_seq\":2", "\"num_pending\":0");
    }

    @Test
    void aMessageWithoutInterestSetsTheLastMessageId() {
        stream("NOBODY", ",'retention':'interest'");
        client.subscribe("nobody");
        client.send(withHeaders("NOBODY.a", "Nats-Msg-Id: first"));
        client.send(withHeaders("NOBODY.a nobody", "Nats-Expected-Last-Msg-Id: first"));

        assertThat(client.find("\"stream\"")).endsWith("\"seq\":2}");
    }

    @Test
    void aCounterNamesAWrongHeaderBeforeAMissingIncrement() {
        stream("COUNT", ",'allow_msg_counter':true");
        client.subscribe("count");
        client.send(withHeaders("COUNT.a count", "Nats-Expected-Stream: OTHER"));

        assertThat(client.find("\"stream\"")).contains("10060");
        assertThat(client.request("COUNT.a", "")).contains("10169");
    }

    @Test
    void publishPermissionsHoldThroughTheDomainAndThroughMappings() {
        try (Client reader = new Client(node, "reader");
                Client careful = new Client(node, "careful")) {
            for (String subject : List.of("$JS.hub.API.STREAM.DELETE.S", "$JS.hub.API.$KV.B.k")) {
                reader.publish(subject, "");
                assertThat(reader.find("-ERR")).contains("Permissions Violation");
            }
            assertThat(careful.request("$JS.hub.API.STREAM.NAMES", "")).contains("stream_names_response");
            careful.publish("old", "");
            assertThat(careful.find("-ERR")).contains("Permissions Violation");
        }
    }

    @Test
    void aConsumerThatStartsByTimeCanBeResetToTheEndOfAnEmptyStream() {
        stream("SINCE", "");
        consumer("SINCE", "'deliver_policy':'by_start_time','opt_start_time':'2020-01-01T00:00:00Z'");

        assertThat(api("CONSUMER.RESET.SINCE.c", "{'seq':1}")).contains("\"reset_seq\":1");
    }

    @Test
    void aResetStartsAfterAMessageThatWasGivenUp() {
        stream("GIVEN_UP", "");
        client.request("GIVEN_UP.a", "x");
        client.request("GIVEN_UP.a", "x");
        consumer("GIVEN_UP", "'ack_policy':'explicit','max_deliver':1");
        client.publish(next("GIVEN_UP"), "-NAK");
        next("GIVEN_UP");
        await().atMost(PATIENCE).until(() -> api("CONSUMER.INFO.GIVEN_UP.c", "").contains("\"num_ack_pending\":1,"));

        assertThat(api("CONSUMER.RESET.GIVEN_UP.c", "")).contains("\"reset_seq\":2");
    }

    /** Pulls one message from the consumer {@code c}, and returns its ack subject. */
    private String next(String stream) {
        client.send("SUB next.* 9\r\nPUB $JS.API.CONSUMER.MSG.NEXT." + stream + ".c next.one 0\r\n\r\n");
        return client.find("$JS.ACK.").split(" ")[3];
    }

    private String storedHeaders(String stream, long sequence) {
        byte[] answer =
                api("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}").getBytes(StandardCharsets.UTF_8);
        String encoded = JsonObject.read(answer).orElseThrow().object("message").text("hdrs");
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    private String api(String operation, String body) {
        return client.api(operation, body);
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
