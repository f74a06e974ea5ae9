package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.backup.BackupReader;
import io.tidemark.gateway.backup.RestoreMemory;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.recovery.BackupCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tidemark backup}, on the directories of a killed and of a damaged node. */
class OfflineBackupTest {
    private static final int MESSAGES = 20;

    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private Nodes nodes;
    private Node node;

    @BeforeEach
    void fillStream() {
        nodes = new Nodes(directory);
        node = nodes.start("a");
        try (Client client = new Client(node)) {
            Nodes.ask(
                    client,
                    "$JS.API.STREAM.CREATE.S",
                    "{\"name\":\"S\",\"storage\":\"memory\"}",
                    answer -> !answer.contains("error"));
            client.request(
                    "$JS.API.CONSUMER.DURABLE.CREATE.S.C",
                    "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\"}}");
            for (int sequence = 1; sequence <= MESSAGES; sequence++) {
                assertThat(client.request("S", payload(sequence))).contains("\"seq\":" + sequence);
            }
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void messagesThatAreOnlyInTheLogAreIncludedAndNoFileChanges() throws IOException {
        Path killed = copyOfRunningNode();
        Map<Path, String> before = contents(killed);

        assertThat(backup(killed)).isZero();

        assertThat(output()).contains("$G > S: 20 messages and 1 consumers");
        assertThat(archivedSequences()).hasSize(MESSAGES);
        assertThat(contents(killed)).isEqualTo(before);
        assertThat(directory.resolve("backup/backup.json")).content().containsPattern("\"storage\": *\"file\"");
        assertThatThrownBy(() -> backup(killed)).hasMessageContaining("exists already");
    }

    @Test
    void unreadableSequencesAreNamedAndTheOthersAreSaved() throws IOException {
        nodes.stop(node);
        damage(directory.resolve("a/jetstream/store"), 7);

        assertThat(backup(directory.resolve("a"))).isEqualTo(2);

        assertThat(output()).contains("INCOMPLETE: sequences 7 to 7 can't be read");
        assertThat(archivedSequences()).hasSize(MESSAGES - 1).doesNotContain(7L);
    }

    @Test
    void aDamagedLogIsReportedWithTheLastGoodSequence() throws IOException {
        Path killed = copyOfRunningNode();
        damage(killed.resolve("jetstream/raft"), 7);

        assertThat(backup(killed)).isEqualTo(2);

        assertThat(output()).contains("INCOMPLETE: messages after sequence 6 may be missing");
        assertThat(archivedSequences()).hasSize(6);
    }

    @Test
    void aStoreThatCannotBeOpenedLeavesTheLogs() throws IOException {
        Path killed = copyOfRunningNode();
        Files.writeString(killed.resolve("jetstream/store/CURRENT"), "damaged");

        assertThat(backup(killed)).isEqualTo(2);

        assertThat(output()).contains("INCOMPLETE: the store can't be opened");
        assertThat(archivedSequences()).hasSize(MESSAGES);
    }

    private static String payload(int sequence) {
        return ("message " + sequence + ";").repeat(100);
    }

    /** The node is idle and hasn't flushed its store, so the copy is what a kill would leave. */
    private Path copyOfRunningNode() throws IOException {
        Path from = directory.resolve("a");
        Path copy = directory.resolve("killed");
        for (Path file : files(from)) {
            Path target = copy.resolve(from.relativize(file));
            if (!file.toString().endsWith(".tmp")) {
                Files.createDirectories(target.resolveSibling(""));
                Files.copy(file, target);
            }
        }
        return copy;
    }

    private static void damage(Path root, int sequence) throws IOException {
        for (Path file : files(root)) {
            String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    file,
                    bytes.replace(payload(sequence), payload(sequence).toUpperCase(Locale.ROOT)),
                    StandardCharsets.ISO_8859_1);
        }
    }

    private int backup(Path store) {
        CommandLine line = CommandLine.parse(
                "backup",
                "--store_dir",
                store.toString(),
                "--stream",
                "S",
                directory.resolve("backup").toString());
        NodeConfig config = NodeConfig.read(line, Map.of(), NodeConfig.Defaults.STORE);
        return new BackupCommand(line, config, new PrintStream(out, true, StandardCharsets.UTF_8)).run();
    }

    private List<Long> archivedSequences() throws IOException {
        List<Long> sequences = new ArrayList<>();
        try (BackupReader reader = BackupReader.open(
                directory.resolve("backup/stream.tar.s2"), "S", 1, new RestoreMemory(Long.MAX_VALUE))) {
            reader.check();
            reader.messages(message -> {
                assertThat(message.payload().utf8()).isEqualTo(payload((int) message.sequence()));
                sequences.add(message.sequence());
            });
        }
        return sequences;
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private static Map<Path, String> contents(Path root) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : files(root)) {
            contents.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
        }
        return contents;
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> walk = Files.walk(root)) {
            return walk.filter(Files::isRegularFile).toList();
        }
    }
}
