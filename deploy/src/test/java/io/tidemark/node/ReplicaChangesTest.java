package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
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

    @BeforeEach
    void open(@TempDir Path directory) {
        nodes = new Nodes(directory);
        first = nodes.start("a");
        nodes.start("b", "--routes", Nodes.routes(first));
        nodes.start("c", "--routes", Nodes.routes(first));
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
        assertThat(awaitReplicas(0)).contains("\"messages\":" + published, "\"first_seq\":1");
    }
}
