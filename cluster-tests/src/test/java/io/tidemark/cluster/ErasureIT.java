package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("try") // A connection's close may be interrupted.
@Tag("slow")
class ErasureIT {
    private static final String SECRET = "words that have to go";

    @TempDir
    private Path directory;

    @Test
    void anErasedMessageIsRemovedFromAllFilesOfAllReplicasIncludingOneThatWasDown() throws Exception {
        try (TestCluster cluster = TestCluster.three(directory);
                Connection connection = cluster.connect(cluster.node("n1"))) {
            cluster.create(
                    connection,
                    StreamConfiguration.builder().name("S").replicas(3).build());
            for (String payload : List.of("one", SECRET.repeat(100), "three")) {
                TestCluster.jetStream(connection).publish("S", payload.getBytes(StandardCharsets.UTF_8));
            }
            TestNode away = cluster.node("n3");
            cluster.until(
                    "the message is on all nodes",
                    () -> cluster.nodes().stream().allMatch(ErasureIT::holdsTheSecret));
            away.stop();
            cluster.leader(connection, "S");

            cluster.answer(
                    "the message is erased",
                    () -> connection.jetStreamManagement().deleteMessage("S", 2, true));
            away.start();

            cluster.until("no file holds it", () -> cluster.nodes().stream().noneMatch(ErasureIT::holdsTheSecret));
            assertThat(connection.jetStreamManagement().getMessage("S", 3).getData())
                    .asString()
                    .isEqualTo("three");
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(away.directory().resolve("jetstream"))))
                    .isEqualTo("rwx------");
        }
    }

    private static boolean holdsTheSecret(TestNode node) {
        try (Stream<Path> files = Files.walk(node.directory())) {
            for (Path file : files.filter(ErasureIT::isWritten).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Skips the disk reserve file, which is large and holds no data. */
    private static boolean isWritten(Path file) {
        return Files.isRegularFile(file) && !file.getFileName().toString().contains("reserve");
    }
}
