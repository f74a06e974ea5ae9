package io.tidemark.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the grammar and the keys with those of nats-server and of earlier releases. The head of {@code verdicts.txt}
 * explains the table. {@code -Dverdicts.original=PROGRAM} records the verdicts of that nats-server anew.
 */
class ConfigVerdictsTest {
    private static final Path RESOURCES = Path.of("src", "test", "resources");
    private static final Path TABLE = RESOURCES.resolve("config/verdicts.txt");
    private static final Map<String, String> ENVIRONMENT = Map.of("TABLE_NUMBER", "7", "TABLE_BLOCK", "{port: 7}");
    private static final Pattern DIGEST = Pattern.compile("sha256:(\\w{8})");
    private static final String ERROR = "error";

    @TempDir
    Path directory;

    private final Properties texts = new Properties();
    private final List<Case> cases = new ArrayList<>();

    private record Case(String original, String here, String release, String text) {}

    @BeforeEach
    void readTheTable() throws IOException, InterruptedException {
        texts.load(new StringReader(Files.readString(RESOURCES.resolve("operator.properties"))));
        texts.load(new StringReader(Files.readString(RESOURCES.resolve("config/texts.properties"))));
        Files.writeString(directory.resolve("port.conf"), "port: 7\n");
        Files.writeString(directory.resolve("json.conf"), "{\"port\": 7}\n");
        // A digest covers the paths in a file, so this one can't be temporary.
        Files.writeString(Files.createDirectories(Path.of("target")).resolve("table.creds"), expanded("<creds>"));
        String original = System.getProperty("verdicts.original");
        List<String> lines = new ArrayList<>(Files.readAllLines(TABLE));
        String frame = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("@ ")) {
                frame = line.substring(2);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                String[] cells = line.split(" +", 4);
                String text = frame.replace("…", cells[3]);
                String verdict = original == null ? cells[0] : verdictOf(original, text);
                cases.add(new Case(verdict, cells[1], cells[2], text));
                lines.set(i, "%-8s %-7s %-8s %s".formatted(verdict, cells[1], cells[2], cells[3]));
            }
        }
        if (original != null) {
            Files.write(TABLE, lines);
        }
    }

    @Test
    void filesAreReadAsByNatsServerUnlessTheTableSaysOtherwise() {
        assertThat(cases)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(comparison(row)).isEqualTo(row.here()));
    }

    @Test
    void aFileThatAReleaseHasTakenIsStillTaken() {
        assertThat(cases)
                .filteredOn(row -> row.release().matches("\\w+"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(digestOrError(row.text())).startsWith("sha256:"));
    }

    @Test
    void everyReleasedKeyIsKnownAndEveryOtherNameMayBeAVariable() throws IOException {
        Properties released = new Properties();
        released.load(new StringReader(Files.readString(RESOURCES.resolve("config/released-keys.properties"))));
        for (ConfigSection<?> block : NodeConfigReader.blocks()) {
            String names = (String) released.remove(block.name().isEmpty() ? "top" : block.name());
            if (names != null) {
                assertThat(block.rows().stream()
                                .flatMap(row -> row.names().stream().filter(name -> !row.yieldsToVariable(name))))
                        .as("names without a + in the block \"%s\"", block.name())
                        .containsExactlyInAnyOrder(names.split(" ", -1));
            }
        }
        assertThat(released).isEmpty();
    }

    private String comparison(Case row) throws IOException {
        String result = digestOrError(row.text());
        boolean isTaken = result.startsWith("sha256:");
        if (row.original().equals(ERROR)) {
            return isTaken ? "takes" : "same";
        }
        if (isTaken) {
            return result.startsWith("sha256:" + row.original()) ? "same" : "differs";
        }
        return result.contains("not supported yet") ? "refuses" : ERROR;
    }

    private String digestOrError(String text) throws IOException {
        try {
            return NodeConfig.read(CommandLine.parse("-c", write(text)), ENVIRONMENT, NodeConfig.Defaults.ORIGINAL)
                    .files()
                    .digest();
        } catch (ConfigException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private String verdictOf(String program, String text) throws IOException, InterruptedException {
        ProcessBuilder check = new ProcessBuilder(program, "-t", "-c", write(text)).redirectErrorStream(true);
        check.environment().clear();
        check.environment().putAll(ENVIRONMENT);
        Process process = check.start();
        Matcher digest = DIGEST.matcher(new String(process.getInputStream().readAllBytes(), UTF_8));
        return process.waitFor() == 0 && digest.find() ? digest.group(1) : ERROR;
    }

    private String write(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ".conf"), expanded(text) + "\n")
                .toString();
    }

    private String expanded(String text) {
        return Pattern.compile("<([a-z.]+)>")
                .matcher(text.replace('⏎', '\n'))
                .replaceAll(name -> Matcher.quoteReplacement(expanded(texts.getProperty(name.group(1)))));
    }
}
