package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage to the storage that all of a node's streams share is repaired from the other nodes, without an operator. */
@SuppressWarnings("try") // A connection's close may be interrupted.
@Tag("slow")
class DamagedNodeIT {
    private static final int MESSAGES = 30;

    @TempDir
    Path directory;

    @Test
    void aNodeRecoversFromEachKindOfDamageInTurn() throws Exception {
        try (TestCluster cluster = TestCluster.three(directory)) {
            TestNode hit = cluster.node("n3");
            Path files = hit.directory().resolve("jetstream");
            fill(cluster, hit, "ALONE", 1);
            fill(cluster, cluster.node("n1"), "S", 3);
            awaitHolding(cluster, hit, 2 * MESSAGES);

            // The meta group's log is lost. The stream that exists only on this node must survive.
            hit.kill();
            Trees.delete(hit.metaLog());
            hit.start();
            awaitHolding(cluster, hit, 2 * MESSAGES);

            // An older copy of the directory is restored, without what the node has acknowledged since, while the
            // stream is idle.
            hit.stop();
            Trees.copy(files, directory.resolve("copy"));
            hit.start();
            fill(cluster, cluster.node("n1"), "S", 3);
            awaitHolding(cluster, hit, 3 * MESSAGES);
            hit.kill();
            Trees.delete(files);
            Files.move(directory.resolve("copy"), files);
            hit.start();
            awaitHolding(cluster, hit, 3 * MESSAGES);
            assertThat(hit.hasLogged("runs on an older copy")).isTrue();

            // The database can't be opened. The stream without another replica is reported as down, and isn't recreated
            // empty.
            hit.stop();
            Trees.shorten(files.resolve("store"), "*.sst");
            hit.start();
            cluster.until(
                    "the lost stream is named",
                    () -> cluster.monitor(hit, "/healthz")
                            .path("error")
                            .asText()
                            .contains("ALONE"));
            assertThat(files).isDirectoryContaining("glob:**/store.damaged-*");
            try (Connection connection = cluster.connect(cluster.node("n1"))) {
                connection.request("$JS.API.STREAM.DELETE.ALONE", new byte[0], TestCluster.TIMEOUT);
            }
            awaitHolding(cluster, hit, 2 * MESSAGES);

            // The files of large values are lost. The node must still start.
            hit.stop();
            try (DirectoryStream<Path> values = Files.newDirectoryStream(files.resolve("store"), "*.blob")) {
                int lost = 0;
                for (Path file : values) {
                    Files.delete(file);
                    lost++;
                }
                assertThat(lost).isPositive();
            }
            hit.start();
            awaitHolding(cluster, hit, 2 * MESSAGES);

            // The node votes again, in the meta group and in the stream's group.
            cluster.node("n1").kill();
            fill(cluster, hit, "S", 3);
            fill(cluster, hit, "NEW", 3);
        }
    }

    private static void fill(TestCluster cluster, TestNode through, String stream, int replicas) throws Exception {
        try (Connection connection = cluster.connect(through)) {
            cluster.create(
                    connection,
                    StreamConfiguration.builder()
                            .name(stream)
                            .replicas(replicas)
                            .build());
            for (int i = 0; i < MESSAGES; i++) {
                TestCluster.jetStream(connection).publish(stream, new byte[300]);
            }
        }
    }

    private static void awaitHolding(TestCluster cluster, TestNode node, int messages) {
        cluster.awaitHealthy(node);
        cluster.until(
                node.name() + " holds " + messages + " messages",
                () -> cluster.monitor(node, "/jsz").path("messages").asInt() == messages);
    }
}
