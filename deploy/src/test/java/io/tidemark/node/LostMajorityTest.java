package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.recovery.RecoverCommand;
import io.tidemark.raft.Group;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.View;
import io.tidemark.stream.state.StoredStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, of which one or two are lost for good. */
class LostMajorityTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Nodes nodes;
    private Node a;
    private Node b;
    private Node c;
    private Client client;

    @BeforeEach
    void start(@TempDir Path directory) {
        nodes = new Nodes(directory);
        a = nodes.start("a");
        b = nodes.start("b", "--routes", Nodes.routes(a));
        c = nodes.start("c", "--routes", Nodes.routes(a));
        client = new Client(a);
        create(client, "S", 3);
        await().atMost(TIMEOUT)
                .until(() -> image().nodes().values().stream()
                        .allMatch(node -> node.raft().kind() == Peer.Kind.VOTER));
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    @Test
    void aStreamOfTwoContinuesOnceItsDeadNodeIsRemoved() {
        create(client, "TWO", 2);
        publish("TWO", 1);
        PeerId other = stream("TWO").peers().get(1);
        nodes.kill(other.node().equals("b") ? b : c);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> Nodes.store(a).meta().client().removeNode(other).get() instanceof MetaReply.Done);

        publish("TWO", 2);
        await().atMost(TIMEOUT).until(() -> stream("TWO").replicas().recovery().isEmpty());
        assertThat(stream("TWO").peers()).hasSize(2).doesNotContain(other);
    }

    @Test
    void theOperatorSeesThePlanAndConfirmsIt() {
        create(client, "TWO", 2);
        try (Client ofB = new Client(b)) {
            create(ofB, "ONE", 1);
        }
        List.of("S", "TWO", "ONE").forEach(name -> publish(name, 1));
        loseBAndC();

        String plan = recover(0);
        assertThat(plan)
                .contains("Lost nodes:    b, c", "continues from a; recent changes", "--lost b,c --confirm")
                .containsPattern("S +a +1 +20\\S+ +MAY BE MISSING")
                .containsPattern("TWO +a +1 +20\\S+ +nothing is missing")
                .containsPattern("ONE .* stays down: no running node has a replica");
        assertThatThrownBy(() -> recover(0, "--confirm")).hasMessageContaining("name the lost ones with --lost");
        assertThatThrownBy(() -> recover(0, "--lost", "b", "--confirm")).hasMessageContaining("while c may return");
        assertThatThrownBy(() -> recover(0, "--lost", "a,b,c", "--confirm")).hasMessageContaining("node a is running");
        assertThatThrownBy(() -> recover(0, "--lost", "b,x", "--confirm")).hasMessageContaining("has no node x");
        assertThat(recover(0)).as("nothing was changed").isEqualTo(plan);

        try (Client listener = new Client(a)) {
            listener.subscribe("$JS.EVENT.ADVISORY.STREAM.RECOVERED.S");
            assertThat(recover(2, "--lost", "b,c", "--confirm")).contains("Streams recovered: 2. Still down: 1.");
            assertThat(listener.find("stream_recovered"))
                    .contains("\"source\":\"a\",\"last_seq\":1", "\"messages_may_be_missing\":true");
        }
        publish("S", 2);
        publish("TWO", 2);
        for (String change : List.of("STREAM.UPDATE.ONE", "STREAM.PURGE.ONE")) {
            assertThat(client.request("$JS.API." + change, change.contains("UPDATE") ? config("ONE", 1, "") : ""))
                    .contains("\"err_code\":10118");
        }
        assertThat(recover(0, "--lost", "b,c", "--empty", "--confirm")).containsPattern("ONE .* continues empty");
        publish("ONE", 1);
        assertThat(recover(0)).contains("Nothing needs to be recovered");

        assertThatThrownBy(() -> nodes.start("b", "--routes", Nodes.routes(a))).hasMessageContaining("declared lost");
        assertThatThrownBy(() -> nodes.start("b"))
                .as("without a route to a survivor")
                .hasMessageContaining("declared lost");
    }

    @Test
    void changesThatOnlyAStreamHasKeptAreNotUndone() throws Exception {
        Nodes.ask(
                client,
                "$JS.API.STREAM.UPDATE.S",
                config("S", 3, ",\"max_msgs\":1"),
                answer -> !answer.contains("error"));
        Nodes.ask(
                client,
                "$JS.API.STREAM.LEADER.STEPDOWN.S",
                "{\"placement\":{\"preferred\":\"b\"}}",
                answer -> answer.contains("success") || answer.contains("already leader"));
        Nodes.store(a).host().stop(MetaGroup.groupId(image().clusterId())).get();
        try (Client ofB = new Client(b)) {
            Nodes.ask(ofB, "$JS.API.STREAM.UPDATE.S", config("S", 3, ""), answer -> !answer.contains("error"));
            Nodes.ask(
                    ofB,
                    "$JS.API.CONSUMER.DURABLE.CREATE.S.C",
                    "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\"}}",
                    answer -> !answer.contains("error"));
        }
        publish("S", 1);
        publish("S", 2);
        Group<?, ?> replica = Nodes.store(a).host().find(stream("S").group()).orElseThrow();
        await().atMost(TIMEOUT).until(() -> {
            try (View view = replica.localView()) {
                return new StoredStream(view, stream("S").number()).totals().messages() == 2;
            }
        });
        assertThat(stream("S").consumers())
                .as("the survivor's metadata is behind")
                .isEmpty();
        nodes.kill(b);
        nodes.kill(c);
        client.close();
        nodes.kill(a);
        a = nodes.start("a");
        client = new Client(a);

        recover(0, "--lost", "b,c", "--confirm");

        publish("S", 3);
        assertThat(client.request("$JS.API.STREAM.INFO.S", ""))
                .contains("\"max_msgs\":-1", "\"messages\":3", "\"consumer_count\":1");
        assertThat(client.request("$JS.API.CONSUMER.INFO.S.C", "")).contains("\"num_pending\":3");
    }

    private void loseBAndC() {
        for (String name : List.of("S", "TWO")) {
            Group<?, ?> replica =
                    Nodes.store(a).host().find(stream(name).group()).orElseThrow();
            await().atMost(TIMEOUT).until(() -> {
                try (View view = replica.localView()) {
                    return new StoredStream(view, stream(name).number())
                                    .totals()
                                    .lastSequence()
                            == 1;
                }
            });
        }
        nodes.kill(b);
        nodes.kill(c);
        RatisHost host = Nodes.store(a).host();
        await().atMost(TIMEOUT)
                .until(() -> host.onDisk().stream()
                        .flatMap(group -> host.find(group).stream())
                        .noneMatch(group -> group.leadership().isLeader()));
    }

    /** Returns the command's output. */
    private String recover(int status, String... flags) {
        List<String> arguments =
                new ArrayList<>(List.of("recover", "--cluster_name", "c", "--cluster", Nodes.routes(a)));
        arguments.addAll(List.of(flags));
        CommandLine line = CommandLine.parse(arguments.toArray(String[]::new));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = new RecoverCommand(
                        line, Main.read(line), arguments, new PrintStream(out, true, StandardCharsets.UTF_8))
                .run();
        assertThat(exit).as(out.toString(StandardCharsets.UTF_8)).isEqualTo(status);
        return out.toString(StandardCharsets.UTF_8);
    }

    private static void create(Client through, String name, int replicas) {
        Nodes.ask(
                through,
                "$JS.API.STREAM.CREATE." + name,
                config(name, replicas, ""),
                answer -> !answer.contains("error"));
    }

    private static String config(String name, int replicas, String more) {
        return "{\"name\":\"" + name + "\",\"num_replicas\":" + replicas + more + "}";
    }

    private void publish(String stream, long sequence) {
        assertThat(Nodes.ask(
                        client,
                        stream,
                        "message",
                        answer -> answer.contains("\"stream\"") && !answer.contains("error")))
                .contains("\"seq\":" + sequence + "}");
    }

    private MetaImage image() {
        return Nodes.store(a).meta().image();
    }

    private StreamAssignment stream(String name) {
        return image().stream("$G", name).orElseThrow();
    }
}
