package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stream templates on three nodes. */
class StreamTemplatesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static List<Node> cluster;

    private List<Client> clients;
    private Client client;

    @BeforeAll
    static void start() throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), """
                jetstream {
                  templates: [{ name: JOBS, inactive_threshold: 1s, config: { subjects: ["JOB.*"], num_replicas: 3, max_age: 1h } }]
                }
                """);
        nodes = new Nodes(directory);
        cluster = nodes.startCluster("-c", file.toString());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @BeforeEach
    void connect() {
        clients = cluster.stream().map(Client::new).toList();
        client = clients.get(0);
    }

    @AfterEach
    void disconnect() {
        clients.forEach(Client::close);
    }

    @Test
    void firstPublishesThroughAllNodesAreEachStoredOnceAndInOrder() {
        create("CLIENTS", "CLIENT.*", 0);
        clients.forEach(each -> each.subscribe("acks." + clients.indexOf(each)));

        for (int node = 0; node < 3; node++) {
            for (int i = 0; i < 20; i++) {
                clients.get(node).send("PUB CLIENT.acme acks." + node + " 0\r\n\r\n");
            }
        }

        List<Long> all = new ArrayList<>();
        for (Client each : clients) {
            List<Long> own = Stream.generate(() -> each.find("\"stream\""))
                    .limit(20)
                    .map(ack -> Long.valueOf(ack.replaceAll("\\{\"stream\":\"CLIENTS_acme\",\"seq\":(\\d+)}", "$1")))
                    .toList();
            assertThat(own).isSorted();
            all.addAll(own);
        }
        assertThat(all)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 60).boxed().toList());
        assertThat(client.api("STREAM.INFO.CLIENTS_acme", ""))
                .contains("\"messages\":60,", "\"template_owner\":\"CLIENTS\"", "\"num_replicas\":3");
        assertThat(client.api("STREAM.UPDATE.CLIENTS_acme", "{'name':'CLIENTS_acme','subjects':['other']}"))
                .contains("template owned stream");
    }

    @Test
    void maxStreamsHoldsAcrossNodesAndDeletingTheTemplateDeletesOnlyItsStreams() {
        client.api("STREAM.CREATE.FEW_own", "{'name':'FEW_own','subjects':['few.own']}");
        create("FEW", "few.*", 2);

        for (int i = 0; i < 9; i++) {
            clients.get(i % 3).publish("few." + i, "x");
        }
        await().atMost(TIMEOUT).until(() -> streams("FEW").size() == 2);

        assertThat(client.request("few.more", "x")).contains("10027");
        assertThat(client.request("few.own", "x")).contains("\"stream\":\"FEW_own\"");
        assertThat(streams("FEW")).hasSize(2);
        assertThat(clients.get(2).api("STREAM.TEMPLATE.DELETE.FEW", "")).contains("\"success\":true");
        assertThat(client.json("STREAM.NAMES", "{'subject':'few.*'}").texts("streams"))
                .containsExactly("FEW_own");
        assertThat(client.api("STREAM.TEMPLATE.INFO.FEW", "")).contains("10068");
        assertThat(client.request("few.more", "x")).isEqualTo("NATS/1.0 503");
    }

    @Test
    void subjectsThatWouldShareANameOrHaveNoValidOneGetStreamsOfTheirOwn() {
        create("DEEP", "deep.>", 0);

        for (String subject : List.of("deep.a.b", "deep.a_b", "deep.a/b", "deep." + "x".repeat(300))) {
            assertThat(client.request(subject, "x")).as(subject).contains("\"seq\":1}");
        }

        assertThat(streams("DEEP")).hasSize(4).contains("DEEP_a_b");
        assertThat(client.request("deep.*", "x")).contains("wildcards");
    }

    @Test
    void anUnusedStreamOfAConfiguredTemplateGoesAndTheNextMessageBringsItBack() {
        assertThat(client.request("JOB.kept", "x")).contains("\"stream\":\"JOBS_kept\"");
        client.request("JOB.copied", "x");
        client.api("STREAM.CREATE.COPY", "{'name':'COPY','mirror':{'name':'JOBS_copied'}}");
        client.api("STREAM.PURGE.JOBS_copied", "");
        client.request("JOB.done", "x");

        client.api("STREAM.PURGE.JOBS_done", "");

        await().atMost(TIMEOUT).until(() -> streams("JOBS").equals(List.of("JOBS_copied", "JOBS_kept")));
        assertThat(client.request("JOB.done", "x")).isEqualTo("{\"stream\":\"JOBS_done\",\"seq\":1}");
        assertThat(client.api("STREAM.TEMPLATE.DELETE.JOBS", "")).contains("configuration file");
    }

    @Test
    void aMessageForAClosedStreamThatNobodyDeletedGoesToANewOne() {
        create("SHUT", "shut.*", 0);
        client.request("shut.a", "x");
        StreamReply ofAStreamInUse = close("SHUT_a", 1);
        client.api("STREAM.PURGE.SHUT_a", "");

        assertThat(ofAStreamInUse).isInstanceOf(StreamReply.Refused.class);
        assertThat(close("SHUT_a", 0)).isInstanceOf(StreamReply.Refused.class);
        assertThat(close("SHUT_a", 1)).isEqualTo(new StreamReply.Done());
        assertThat(clients.get(1).request("shut.a", "x")).isEqualTo("{\"stream\":\"SHUT_a\",\"seq\":1}");
    }

    @Test
    void aStreamStaysWhileItsDuplicateWindowHoldsAnId() {
        create("IDS", "ids.*", 0);
        client.send("HPUB ids.a 28 28\r\nNATS/1.0\r\nNats-Msg-Id: 1\r\n\r\n\r\n");
        assertThat(client.request("ids.a", "x")).contains("\"seq\":2");
        client.api("STREAM.PURGE.IDS_a", "");

        assertThat(close("IDS_a", 2)).isInstanceOf(StreamReply.Refused.class);
    }

    @Test
    void invalidTemplatesAreRefused() {
        assertThat(
                        client.api(
                                "STREAM.TEMPLATE.CREATE.T",
                                "{'name':'T','inactive_threshold':1000000000,'config':{'subjects':['t.*'],'metadata':{'tidemark.chain':'sha256'}}}"))
                .contains("can not be combined");
        assertThat(client.api("STREAM.TEMPLATE.CREATE.T", "{'name':'U','config':{'subjects':['t.*']}}"))
                .contains("10073");
        assertThat(client.api("STREAM.TEMPLATE.CREATE.T", "{'name':'T'}")).contains("needs subjects");
        assertThat(client.api("STREAM.TEMPLATE.CREATE.T", "{'name':'T','config':{'name':'S','subjects':['t.*']}}"))
                .contains("name should be empty");
        assertThat(client.api("STREAM.TEMPLATE.CREATE.T", "{'name':'T','config':{'subjects':['JOB.>']}}"))
                .contains("overlap with template");
        assertThat(client.api("STREAM.TEMPLATE.CREATE.T", "{'name':'T','config':{'subjects':['*.x']}}"))
                .contains("$JS.>");
        assertThat(client.api("STREAM.CREATE.S", "{'name':'S','template_owner':'JOBS'}"))
                .contains("not owned by template");
        assertThat(client.json("STREAM.TEMPLATE.NAMES", "").texts("streams"))
                .contains("JOBS")
                .doesNotContain("T");
    }

    private void create(String name, String subject, int maxStreams) {
        String template = "{'name':'%s','max_streams':%d,'config':{'subjects':['%s'],'num_replicas':3}}"
                .formatted(name, maxStreams, subject);
        assertThat(client.api("STREAM.TEMPLATE.CREATE." + name, template)).contains("\"streams\":[]");
        clients.forEach(each -> each.api("STREAM.TEMPLATE.INFO." + name, ""));
    }

    private List<String> streams(String template) {
        return client.json("STREAM.TEMPLATE.INFO." + template, "").texts("streams");
    }

    private static StreamReply close(String stream, long lastSequence) {
        Node node = cluster.get(0);
        int number = Nodes.store(node).meta().image().stream("$G", stream)
                .orElseThrow()
                .number();
        StreamRequest request = new StreamRequest.Propose(number, new StreamCommand.CloseIfUnused(lastSequence));
        return ((StreamResponse.Replied) Objects.requireNonNull(node.backend())
                        .streamClient()
                        .ask(request, TIMEOUT)
                        .join())
                .reply();
    }
}
