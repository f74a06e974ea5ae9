package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.raft.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the replicas and leaders of streams while they are in use. */
class ReplicaChangesTest {
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"([^\"]*)\"");

    private Nodes nodes;
    private Client client;
    private int published;

    private Node first;
    private Node last;

    @BeforeEach
    void open(@TempDir Path directory) {
        nodes = new Nodes(directory);
        first = nodes.start("a");
        nodes.start("b", "--routes", Nodes.routes(first));
        last = nodes.start("c", "--routes", Nodes.routes(first));
        client = new Client(first);
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    private String stream(int replicas) {
        return "{\"name\":\"S\",\"subjects\":[\"s\"],\"num_replicas\":" + replicas + "}";
    }

    private void publish() {
        published++;
        Nodes.ask(client, "s", "message " + published, answer -> answer.contains("\"seq\":" + published));
    }

    /** Waits until the stream has a leader and this many current followers; returns the stream info. */
    private String awaitReplicas(int others) {
        return Nodes.ask(client, "$JS.API.STREAM.INFO.S", "", info -> {
            int at = info.indexOf("\"replicas\":[");
            String replicas = at < 0 ? "" : info.substring(at);
            return LEADER.matcher(info).find()
                    && count(replicas, "\"peer\":") == others
                    && count(replicas, "\"current\":true") == others;
        });
    }

    private static int count(String text, String part) {
        return text.split(part, -1).length - 1;
    }

    private static String leader(String info) {
        Matcher leader = LEADER.matcher(info);
        assertThat(leader.find()).isTrue();
        return leader.group(1);
    }

    @Test
    void anotherNodeTakesThePlaceOfAPeerThatIsRemoved() {
        Nodes.ask(client, "$JS.API.STREAM.CREATE.S", stream(3), answer -> !answer.contains("\"error\""));
        publish();
        awaitReplicas(2);
        assertThat(client.request("$JS.API.STREAM.PEER.REMOVE.S", "{\"peer\":\"b\"}"))
                .contains("\"err_code\":10075");

        nodes.start("d", "--routes", Nodes.routes(first));
        Nodes.ask(
                client,
                "$JS.API.STREAM.PEER.REMOVE.S",
                "{\"peer\":\"b\"}",
                answer -> answer.contains("\"success\":true"));

        Nodes.ask(
                client,
                "$JS.API.STREAM.INFO.S",
                "",
                info -> info.contains("\"name\":\"d\",\"current\":true") && !info.contains("\"name\":\"b\""));
        publish();
        assertThat(awaitReplicas(2)).contains("\"messages\":" + published);
    }

    @Test
    void aStreamGrowsShrinksAndChangesItsLeaderWithAllItsMessages() {
        Nodes.ask(client, "$JS.API.STREAM.CREATE.S", stream(1), answer -> !answer.contains("\"error\""));
        publish();
        awaitReplicas(0);

        assertThat(client.request("$JS.API.STREAM.UPDATE.S", stream(3))).doesNotContain("\"error\"");
        publish();
        String grown = awaitReplicas(2);
        publish();

        String next = leader(grown).equals("b") ? "c" : "b";
        Nodes.ask(
                client,
                "$JS.API.STREAM.LEADER.STEPDOWN.S",
                "{\"placement\":{\"preferred\":\"" + next + "\"}}",
                answer -> answer.contains("\"success\":true"));
        assertThat(leader(awaitReplicas(2))).isEqualTo(next);
        publish();

        assertThat(client.request("$JS.API.STREAM.UPDATE.S", stream(1))).doesNotContain("\"error\"");
        publish();
        assertThat(awaitReplicas(0))
                .contains("\"messages\":" + published, "\"first_seq\":1", "\"leader\":\"" + next + "\"");
    }

    @Test
    void stepDownsReachEveryReplica() {
        Nodes.ask(client, "$JS.API.STREAM.CREATE.S", stream(3), answer -> !answer.contains("\"error\""));
        Set<String> leaders = new HashSet<>();
        for (int turn = 0; turn < 6 && leaders.size() < 3; turn++) {
            leaders.add(leader(awaitReplicas(2)));
            Nodes.ask(client, "$JS.API.STREAM.LEADER.STEPDOWN.S", "", answer -> answer.contains("\"success\":true"));
        }

        assertThat(leaders).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aLeavingNodeGetsNoNewStreamsAndDoesNotPreventScaling() {
        Nodes.ask(
                client,
                "$JS.API.STREAM.CREATE.UP",
                "{\"name\":\"UP\",\"num_replicas\":3}",
                answer -> !answer.contains("\"error\""));
        Nodes.ask(client, "$JS.API.STREAM.CREATE.S", stream(1), answer -> !answer.contains("\"error\""));
        await().atMost(Duration.ofSeconds(90))
                .until(() -> Nodes.store(first).meta().image().nodes().values().stream()
                        .allMatch(node -> node.raft().kind() == Peer.Kind.VOTER));
        Objects.requireNonNull(last.backend()).leave();
        await().atMost(Duration.ofSeconds(90))
                .until(() -> Objects.requireNonNull(first.backend())
                        .routes()
                        .orElseThrow()
                        .metaLink()
                        .leaving()
                        .contains("c"));

        for (int i = 0; i < 4; i++) {
            assertThat(Nodes.ask(
                            client,
                            "$JS.API.STREAM.CREATE.N" + i,
                            "{\"name\":\"N" + i + "\"}",
                            answer -> !answer.contains("\"error\"")))
                    .doesNotContain("\"leader\":\"c\"");
        }
        nodes.stop(last);

        Nodes.ask(client, "$JS.API.STREAM.UPDATE.S", stream(3), answer -> !answer.contains("\"error\""));
        publish();
        assertThat(client.request("$JS.API.CONSUMER.PEER.REMOVE.S.C", "{\"peer\":\"b\"}"))
                .contains("consumer_remove_peer_response", "10014");
    }
}
