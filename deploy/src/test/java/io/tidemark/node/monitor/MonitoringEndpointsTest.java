package io.tidemark.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.PageFields;
import io.tidemark.node.RawClient;
import io.tidemark.node.RunningNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the endpoints of a node with a stream and a few clients, field by field, with those of nats-server.
 *
 * <p>{@code -Dpages.original=CLIENTS_PORT,MONITOR_PORT} records the responses again, from a fresh local nats-server
 * with the configuration of {@link RunningNode}.
 */
class MonitoringEndpointsTest {
    private static final long TIMEOUT_NANOS = 60_000_000_000L;
    private static final List<AutoCloseable> OPENED = new ArrayList<>();
    private static RunningNode node;

    @BeforeAll
    static void startANode(@TempDir Path directory) throws Exception {
        node = new RunningNode(directory);
        OPENED.add(node);
        prepare(node.connect(RunningNode.WITH_STREAMS));
    }

    @AfterAll
    static void endIt() throws Exception {
        for (int i = OPENED.size() - 1; i >= 0; i--) {
            OPENED.get(i).close();
        }
    }

    /** A stream with three messages, a consumer, and a subscription. */
    private static void prepare(RawClient client) throws IOException {
        OPENED.add(client);
        String created;
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        do {
            created = client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.*\"]}");
        } while (created.contains("temporarily unavailable") && System.nanoTime() < deadlineNanos);
        assertThat(created).contains("\"did_create\":true");
        assertThat(client.request(
                        "$JS.API.CONSUMER.DURABLE.CREATE.S.c",
                        "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}}"))
                .contains("\"name\":\"c\"");
        for (int i = 1; i <= 3; i++) {
            assertThat(client.request("s.a", "hello")).contains("\"seq\":" + i);
        }
        client.send("SUB core.> q 90\r\nPING\r\n");
        client.awaitLine("PONG");
    }

    @ParameterizedTest
    @CsvSource({
        "varz, varz",
        "connz, 'connz?subs=detail&auth=1'",
        "routez, routez",
        "subsz, subsz",
        "jsz, 'jsz?consumers=1&config=1&raft=1'",
        "accountz, accountz",
        "account, 'accountz?acc=A'",
        "accstatz, accstatz",
        "leafz, leafz",
        "gatewayz, gatewayz",
        "healthz, 'healthz?account=A&stream=S&consumer=c'",
        "healthz-missing, 'healthz?account=A&stream=NO&details=1'",
    })
    void anEndpointShowsTheSameFieldsAsNatsServer(String name, String path) throws Exception {
        PageFields ours = PageFields.of(node.get(path).body());
        String original = System.getProperty("pages.original");
        if (original != null) {
            Files.write(PageFields.file(name), ours.beside(PageFields.of(fromOriginal(original, path))));
            return;
        }

        List<String> recorded = PageFields.recorded(name);

        assertThat(ours.beside(PageFields.original(recorded))).isEqualTo(recorded);
    }

    private static String fromOriginal(String ports, String path) throws IOException, InterruptedException {
        String[] parts = ports.split(",");
        if (OPENED.size() == 2) {
            prepare(new RawClient(Integer.parseInt(parts[0]), RunningNode.WITH_STREAMS));
        }
        URI uri = URI.create("http://127.0.0.1:" + parts[1] + "/" + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "connz?sort=bad | 400 | invalid sorting option: bad",
                "connz?sort=stop | 400 | sort by stop only valid on closed connections",
                "connz?state=x | 400 | Error decoding state for x",
                "connz?limit=x | 400 | Error decoding int for 'limit': strconv.Atoi: parsing \"x\": invalid syntax",
                "subsz?test=s.* | 400 | invalid test subject, must be valid publish subject: s.*",
                "accountz?acc=NO | 400 | Account NO does not exist",
                "varz/ | 404 | 404 page not found",
            })
    void mistakeIsNamed(String path, int status, String text) throws Exception {
        HttpResponse<String> answer = node.get(path);

        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.body().strip()).isEqualTo(text);
    }

    @Test
    void subscriptionsAreListedAndFilteredBySubject() throws Exception {
        assertThat(node.get("subsz?subs=1&test=core.x").body())
                .contains("\"subject\": \"core.>\"")
                .doesNotContain("answers.");
        assertThat(node.get("subsz?subs=1&test=other").body()).doesNotContain("subscriptions_list");
    }

    @Test
    void threadsAreShownWithTheirStacks() throws Exception {
        assertThat(node.get("stacksz").body())
                .contains("\"pages", StacksEndpoint.class.getName() + ".answer(StacksEndpoint.java:");
    }

    @Test
    void connectionsArePaged() throws Exception {
        try (RawClient other = node.connect(RunningNode.WITHOUT)) {
            assertThat(other.request("$SYS.REQ.SERVER.PING.CONNZ", "")).contains("\"total\":1");
            assertThat(node.get("connz?limit=1&offset=1").body())
                    .contains("\"num_connections\": 1", "\"total\": 2", "\"offset\": 1");
        }
    }
}
