package io.tidemark.meta.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.ReleasedSubjects;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Checks the bytes of the meta group's rows that {@link MetaCodecGoldenTest} doesn't cover against a golden file.
 * {@code -Dgolden.rewrite=true} regenerates the file; use it only for rows that no store holds yet.
 */
final class MetaRowsGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/meta-rows.txt");
    private static final long CREATED = 1_700_000_000_000_000_000L;

    private static final ClusterRow CLUSTER = new ClusterRow(12, "11111111-1111-1111-1111-111111111111", 2, 7);
    private static final NodeEntry NODE = Samples.node("n1");
    private static final StreamAssignment STREAM = new StreamAssignment(
            new StreamId("5d3a"),
            7,
            Samples.group(7),
            new Replicas(
                    List.of(Samples.peer("n1"), Samples.peer("n2")),
                    List.of(Samples.peer("n1"), Samples.peer("n3")),
                    new TreeMap<>(Map.of(Samples.peer("n2"), Phase.REMOVING)),
                    11,
                    Samples.group(3),
                    null),
            Samples.ACCOUNT,
            Samples.stream("ORDERS", "orders.>"),
            CREATED,
            12,
            DesiredConsumers.NONE,
            List.of(new ReleasedSubjects(9, List.of("returns"))));
    private static final DesiredConsumer CONSUMER =
            new DesiredConsumer("c0ffee", Samples.consumer("worker", "orders.eu"), CREATED, 12);

    @Test
    void everyRowKeepsItsBytes() throws IOException {
        List<String> lines = List.of(
                "cluster " + hex(RowCodec.encode(CLUSTER)),
                "node " + hex(RowCodec.encode(NODE)),
                "stream " + hex(RowCodec.encode(STREAM)),
                "consumer " + hex(RowCodec.encode(CONSUMER)));

        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(GOLDEN, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
    }

    @Test
    void everyRowIsReadBack() {
        assertThat(RowCodec.decodeCluster(RowCodec.encode(CLUSTER))).isEqualTo(CLUSTER);
        assertThat(RowCodec.decodeNode(RowCodec.encode(NODE))).isEqualTo(NODE);
        assertThat(RowCodec.decodeStream(RowCodec.encode(STREAM), DesiredConsumers.NONE))
                .isEqualTo(STREAM);
        assertThat(RowCodec.decodeConsumer(RowCodec.encode(CONSUMER))).isEqualTo(CONSUMER);
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
