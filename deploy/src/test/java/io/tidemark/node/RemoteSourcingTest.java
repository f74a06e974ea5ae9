package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.config.CommandLine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mirrors and sources whose origin is on the other side of a leaf node connection. */
final class RemoteSourcingTest {
    private static final String AT_HUB = "'external':{'api':'$JS.hub.API'}";

    private final List<Site> running = new ArrayList<>();
    private Path directory;
    private Site hub;
    private Site edge;

    @BeforeEach
    void link(@TempDir Path temporary) throws IOException {
        directory = temporary;
        hub = start("hub", "listen: \"127.0.0.1:-1\"");
        edge = startEdge("edge");
    }

    @AfterEach
    void stopAll() {
        List.copyOf(running).forEach(this::stop);
    }

    @Test
    void aMirrorKeepsSequencesAndIsReadAndPromotedWithoutItsOrigin() throws IOException {
        hub.create("O", "'subjects':['o.*']");
        hub.publish("o.a", 3);
        hub.publish("o.b", 1);
        for (int i = 0; i < 10; i++) {
            hub.client.request("o.a", "x".repeat(500_000));
        }
        hub.publish("o.a", 1);

        edge.create(
                "M",
                "'mirror_direct':true,'mirror':{'name':'O','opt_start_seq':2,'filter_subject':'o.a'," + AT_HUB + "}");
        edge.awaitInfo("M", "'messages':13,", "'first_seq':2,", "'last_seq':15,", "'lag':0");
        stop(hub);
        edge.create("LATE", "'mirror':{'name':'O'," + AT_HUB + "}");

        edge.awaitInfo("LATE", "'active':-1", "'error'");
        URI jsz = URI.create("http://127.0.0.1:" + edge.node.monitorPort() + "/jsz?streams=1");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            try (InputStream page = jsz.toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), UTF_8))
                        .contains("\"lag\": 0", "no leaf node connection leads to it");
            }
        });
        assertThat(edge.client.api("DIRECT.GET.O.o.a", "")).isEqualTo("NATS/1.0");
        edge.client.api("STREAM.UPDATE.M", "{'name':'M','subjects':['o.*']}");
        assertThat(edge.client.request("o.a", "new")).contains("\"seq\":16");
    }

    @Test
    void aWorkQueueIsDrainedAsFarAsTheCopyHasStoredIt() throws IOException {
        hub.create("Q", "'subjects':['q'],'retention':'workqueue'");
        hub.publish("q", 5);

        edge.create("COPY", "'max_msgs':3,'discard':'new','sources':[{'name':'Q'," + AT_HUB + "}]");
        edge.awaitInfo("COPY", "'messages':3,", "'lag':2");
        hub.awaitInfo("Q", "'messages':2,", "'first_seq':4,");

        hub.client.subscribe("$JS.S.>"); // an observer must not keep the consumer on its old subject
        stop(edge);
        edge = startEdge("edge");
        edge.awaitInfo("COPY", "'lag':2");
        edge.client.api("STREAM.PURGE.COPY", "");
        hub.awaitInfo("Q", "'messages':0,", "'consumer_count':1");
        edge.awaitInfo("COPY", "'messages':2,", "'last_seq':5,");

        edge.client.api("STREAM.DELETE.COPY", "");
        hub.awaitInfo("Q", "'consumer_count':0");
    }

    @Test
    void aQueueThatWasRecreatedDuringAnOutageIsCopiedFromItsStart() throws IOException {
        hub.create("Q", "'subjects':['q'],'retention':'workqueue'");
        hub.publish("q", 3);
        edge.create("COPY", "'sources':[{'name':'Q'," + AT_HUB + "}]");
        edge.awaitInfo("COPY", "'messages':3,");

        stop(edge);
        hub.client.api("STREAM.DELETE.Q", "");
        hub.create("Q", "'subjects':['q'],'retention':'workqueue'");
        hub.publish("q", 5);

        startEdge("edge").awaitInfo("COPY", "'messages':8,");
    }

    @Test
    void originsWithTheSameNameInTwoDomainsAreBothCopied() throws IOException {
        Site other = startEdge("other");
        edge.create("Q", "'subjects':['one'],'retention':'workqueue'");
        other.create("Q", "'subjects':['two'],'retention':'workqueue'");
        edge.publish("one", 2);
        other.publish("two", 3);

        hub.create(
                "ALL",
                "'sources':[{'name':'Q','external':{'api':'$JS.edge.API'}},{'name':'Q','external':{'api':'$JS.other.API'}}]");

        edge.awaitInfo("Q", "'messages':0,");
        other.awaitInfo("Q", "'messages':0,");
        hub.awaitInfo("ALL", "'messages':5,");
    }

    private Site startEdge(String domain) throws IOException {
        String ports = Files.readString(directory
                .resolve("hub")
                .resolve(Main.PROGRAM + "_" + ProcessHandle.current().pid() + ".ports"));
        return start(domain, ports.replaceAll("(?s).*\"leaf\\w*\":\\[(\"[^\"]+\").*", "remotes: [{url: $1}]"));
    }

    private Site start(String domain, String leafNodes) throws IOException {
        Path home = Files.createDirectories(directory.resolve(domain));
        Path file = Files.writeString(home.resolve("node.conf"), """
                server_name: %1$s
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                ports_file_dir: "%2$s"
                jetstream { domain: %1$s, store_dir: "%2$s" }
                leafnodes { %3$s }
                """.formatted(domain, home, leafNodes));
        CommandLine line = CommandLine.parse("-c=" + file);
        Node node = new Node(Main.read(line), () -> Main.read(line));
        node.start();
        Site site = new Site(node, new Client(node));
        running.add(site);
        return site;
    }

    private void stop(Site site) {
        running.remove(site);
        site.client.close();
        site.node.close();
    }

    /** A node with its own domain. Single quotes in JSON stand for double quotes. */
    private record Site(Node node, Client client) {
        void create(String stream, String fields) {
            awaitResponse("STREAM.CREATE." + stream, "{'name':'" + stream + "'," + fields + "}", "'created'");
        }

        void publish(String subject, int count) {
            for (int i = 0; i < count; i++) {
                assertThat(client.request(subject, "m" + i)).contains("\"seq\"").doesNotContain("error");
            }
        }

        void awaitInfo(String stream, String... parts) {
            awaitResponse("STREAM.INFO." + stream, "", parts);
        }

        private void awaitResponse(String operation, String body, String... parts) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(client.api(operation, body).replace('"', '\''))
                            .contains(parts));
        }
    }
}
