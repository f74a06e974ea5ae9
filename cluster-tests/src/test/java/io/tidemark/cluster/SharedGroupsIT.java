package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, through clients, a cluster with more streams than Raft groups per node, so that streams share groups. */
@SuppressWarnings("try") // A connection's close may be interrupted.
@Tag("slow")
class SharedGroupsIT {
    private static final int STREAMS = 24;
    private static final int MESSAGES = 5;
    /** This stream shares its group with others. */
    private static final int LAST = STREAMS - 1;

    @TempDir
    Path directory;

    @Test
    void streamsThatShareGroupsAreResizedDeletedAndSurviveALeader() throws Exception {
        try (TestCluster cluster = TestCluster.three(directory)) {
            String leader;
            try (Connection connection = cluster.connect(cluster.node("n1"))) {
                for (int i = 0; i < STREAMS; i++) {
                    cluster.create(connection, stream(i, 3));
                    publish(connection, i);
                }
                assertThat(cluster.node("n1").streamLogs()).hasSizeLessThan(STREAMS);

                resize(cluster, connection, LAST, 1);
                resize(cluster, connection, LAST, 3);
                publish(connection, LAST);
                leader = cluster.leader(connection, name(LAST));
            }
            cluster.node(leader).kill();

            try (Connection connection = cluster.connect(cluster.otherThan(leader))) {
                for (int i = 0; i < STREAMS; i++) {
                    assertHolds(cluster, connection, i, i == LAST ? 2 * MESSAGES : MESSAGES);
                }
                JetStreamManagement management = connection.jetStreamManagement();
                cluster.answer("a stream is deleted", () -> management.deleteStream(name(LAST - 1)));
                cluster.create(connection, stream(LAST - 1, 3));
                assertHolds(cluster, connection, LAST - 1, 0);
                assertHolds(cluster, connection, LAST - 2, MESSAGES);
            }
        }
    }

    private static void publish(Connection connection, int stream) throws Exception {
        JetStream streams = TestCluster.jetStream(connection);
        for (int i = 0; i < MESSAGES; i++) {
            streams.publish("s." + stream, "x".getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void resize(TestCluster cluster, Connection connection, int stream, int replicas) {
        cluster.answer(
                "the stream is resized", () -> connection.jetStreamManagement().updateStream(stream(stream, replicas)));
        cluster.until("the stream has " + replicas + " current replicas", () -> {
            ClusterInfo known = cluster.answer(
                            "the stream is described",
                            () -> connection.jetStreamManagement().getStreamInfo(name(stream)))
                    .getClusterInfo();
            List<Replica> others = known == null || known.getReplicas() == null ? List.of() : known.getReplicas();
            return others.size() == replicas - 1 && others.stream().allMatch(Replica::isCurrent);
        });
    }

    private static void assertHolds(TestCluster cluster, Connection connection, int stream, long messages) {
        assertThat(cluster.answer(
                                "the stream is described",
                                () -> connection.jetStreamManagement().getStreamInfo(name(stream)))
                        .getStreamState()
                        .getMsgCount())
                .as(name(stream))
                .isEqualTo(messages);
    }

    private static StreamConfiguration stream(int number, int replicas) {
        return StreamConfiguration.builder()
                .name(name(number))
                .subjects("s." + number)
                .storageType(StorageType.File)
                .replicas(replicas)
                .build();
    }

    private static String name(int stream) {
        return "S" + stream;
    }
}
