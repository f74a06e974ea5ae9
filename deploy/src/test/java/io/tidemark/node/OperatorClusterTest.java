package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters in operator mode. */
class OperatorClusterTest {
    @TempDir
    Path directory;

    private final Properties tokens = new Properties();

    @BeforeEach
    void read() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "operator.properties"))) {
            tokens.load(file);
        }
    }

    /** Writes the node's configuration file, and returns the flags that select it. */
    private List<String> configure(String node, String more, String... accounts) throws IOException {
        String preloaded = Stream.of(accounts)
                .map(account -> tokens.getProperty(account) + ": " + tokens.getProperty(account + ".jwt"))
                .collect(Collectors.joining("\n"));
        String text = "operator: %s\nsystem_account: %s\nresolver_preload {\n%s\n}\n%s\n"
                .formatted(tokens.getProperty("operator"), tokens.getProperty("system"), preloaded, more);
        return List.of(
                "-c", Files.writeString(directory.resolve(node + ".conf"), text).toString());
    }

    private String resolver(String type) {
        return "resolver { type: %s, dir: \"%s\" }\n".formatted(type, directory.resolve(type));
    }

    private RawClient connect(Node node, String account) throws IOException {
        return new RawClient(node.clientPort(), "{\"jwt\":\"" + tokens.getProperty(account + ".user") + "\"}");
    }

    @Test
    void aCacheResolverFetchesTheAccountsOfLocalClientsAndOfImportersOnOtherNodes() throws IOException {
        try (Nodes nodes = new Nodes(directory)) {
            Node full = nodes.startPlain("a", configure("a", resolver("full"), "system", "writer", "reader"));
            Node cache = nodes.startPlain("b", configure("b", resolver("cache"), "system"));
            configure("b", resolver("cache") + "cluster { routes: [\"" + Nodes.routes(full) + "\"] }", "system");
            assertThat(cache.reload()).isEmpty();
            await().atMost(Program.TIMEOUT).until(() -> Nodes.linkedTo(full).contains("b"));

            try (RawClient reader = connect(full, "reader");
                    RawClient writer = await().atMost(Program.TIMEOUT)
                            .ignoreExceptions()
                            .until(() -> connect(cache, "writer"), Objects::nonNull)) {
                reader.subscribe("news");
                await().atMost(Program.TIMEOUT).until(() -> {
                    writer.send("PUB news 0\r\n\r\n");
                    reader.send("PUB news 3\r\nown\r\n");
                    return reader.message().equals("news ");
                });
            }
            assertThat(directory.resolve("cache").resolve(tokens.getProperty("reader") + ".jwt"))
                    .exists();
        }
    }

    @Test
    void aReloadAddsAndRemovesPreloadedAccounts() throws IOException {
        try (Nodes nodes = new Nodes(directory)) {
            Node node = nodes.startPlain("a", configure("a", "resolver: MEMORY", "system", "reader"));
            try (RawClient reader = connect(node, "reader")) {
                configure("a", "resolver: MEMORY", "system", "writer");

                assertThat(node.reload()).isEmpty();

                connect(node, "writer").close();
                assertThat(reader.awaitLine("-ERR")).contains("Authorization Violation");
            }
        }
    }

    @Test
    void aSignedAccountIsShownWithItsTokenAndItsImports() throws IOException {
        try (Nodes nodes = new Nodes(directory)) {
            Node node = nodes.startPlain("a", configure("a", "resolver: MEMORY", "system", "writer", "reader"));
            connect(node, "reader").close();

            try (RawClient operator = connect(node, "system")) {
                assertThat(operator.request("$SYS.REQ.ACCOUNT." + tokens.getProperty("reader") + ".INFO", ""))
                        .contains(
                                "\"jwt\":\"" + tokens.getProperty("reader.jwt"),
                                "\"sub\":\"" + tokens.getProperty("reader"),
                                "\"local_subject\":\"news\",\"type\":\"stream\",\"invalid\":false");
            }
        }
    }
}
