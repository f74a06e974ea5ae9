package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.raft.ratis.audit.AuditSchedule;
import io.tidemark.raft.ratis.audit.AuditStatus.Agreement;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.StreamTables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs whole nodes whose stores were modified to diverge, as an earlier build could leave them. */
class DifferingReplicasTest {
    private static final Duration POLL = Duration.ofMillis(30);
    private static final Duration SOON = Duration.ofMillis(250);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Map<RatisHost, Store> stores = new ConcurrentHashMap<>();

    @Test
    void twoEmptyReplicasAreRefilledAndThreeDifferentOnesMakeTheirNodesUnhealthy(@TempDir Path directory) {
        try (Nodes nodes = new Nodes(directory, (config, store, clock, transfer) -> {
            RatisHost host = RatisHost.open(config, store, clock, transfer);
            host.audit().reschedule(new AuditSchedule(POLL, NEVER, NEVER, NEVER));
            stores.put(host, store);
            return host;
        })) {
            Node first = nodes.start("a");
            List<Node> all = List.of(
                    first,
                    nodes.start("b", "--routes", Nodes.routes(first)),
                    nodes.start("c", "--routes", Nodes.routes(first)));
            StreamAssignment stream = create(first);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> all.stream().allMatch(node -> messages(node, stream) == 1));

            all.subList(0, 2).forEach(node -> empty(node, stream));
            stores.keySet().forEach(host -> host.audit().reschedule(new AuditSchedule(POLL, SOON, SOON, SOON)));

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> all.stream()
                            .allMatch(node -> messages(node, stream) == 1
                                    && agreement(node, stream.group()) == Agreement.AGREED
                                    && stack(node).health().trouble().isEmpty()));

            for (int i = 0; i < all.size(); i++) {
                GroupStore content = content(all.get(i), stream);
                WriteBatch batch = content.batch();
                batch.put(StreamTables.OUTCOMES, Bytes.utf8("stray"), Bytes.utf8("row " + i));
                content.write(batch);
            }

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(all)
                            .allSatisfy(node -> assertThat(
                                            stack(node).health().trouble().orElse(""))
                                    .contains("S", "it can't be decided which one is right")));
        }
    }

    private static StreamAssignment create(Node node) {
        try (Client client = new Client(node)) {
            String config = "{\"name\":\"S\",\"subjects\":[\"s\"],\"num_replicas\":3}";
            Nodes.ask(client, "$JS.API.STREAM.CREATE.S", config, answer -> !answer.contains("\"error\""));
            Nodes.ask(client, "s", "acknowledged", answer -> answer.contains("\"seq\":1"));
        }
        return stack(node).meta().image().streams().values().iterator().next();
    }

    private static StoreStack stack(Node node) {
        return Objects.requireNonNull(node.backend()).store().orElseThrow();
    }

    private static Agreement agreement(Node node, GroupId group) {
        return stack(node).host().audit().of(group).orElseThrow().status().agreement();
    }

    private GroupStore content(Node node, StreamAssignment stream) {
        return Objects.requireNonNull(stores.get(stack(node).host()))
                .find(stream.group().toString())
                .orElseThrow();
    }

    private long messages(Node node, StreamAssignment stream) {
        return new StreamReader(content(node, stream), stream.number()).state().messages();
    }

    /** Keeps only the stream's config, which is row 0 of its state. */
    private void empty(Node node, StreamAssignment stream) {
        GroupStore content = content(node, stream);
        WriteBatch batch = content.batch();
        for (Table table : StreamTables.MESSAGE_TABLES) {
            Bytes afterConfig = new BytesWriter(5).i32(stream.number()).u8(1).toBytes();
            batch.deleteRange(table, table.equals(StreamTables.STATE) ? afterConfig : Bytes.EMPTY, null);
        }
        content.write(batch);
    }
}
