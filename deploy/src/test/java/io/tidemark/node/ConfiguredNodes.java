package io.tidemark.node;

import static org.awaitility.Awaitility.await;

import io.tidemark.node.config.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes from configuration texts, and closes them and their clients after each test. */
abstract class ConfiguredNodes {
    static final Path TLS = Path.of("..", "client-gateway", "src", "test", "resources", "tls");
    static final String CERTIFICATE = "cert_file: '%1$s/server.pem', key_file: '%1$s/server.key'".formatted(TLS);
    static final String LEAF_LISTENER = "leafnodes { listen: '127.0.0.1:-1' }\n";

    @TempDir
    Path directory;

    final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    Node start(String text) throws IOException {
        Path home = Files.createDirectory(directory.resolve("n" + opened.size()));
        Path file = Files.writeString(home.resolve("node.conf"), text);
        CommandLine line = CommandLine.parse(
                "-c=" + file,
                "-a=127.0.0.1",
                "-p=-1",
                "-n=" + home.getFileName(),
                "-sd=" + home,
                "-ports_file_dir=" + home);
        Node node = new Node(Main.read(line), () -> Main.read(line));
        opened.push(node);
        node.start();
        return node;
    }

    static String reload(Node node, String old, String changed) throws IOException {
        Path file = Objects.requireNonNull(node.config().files().config());
        Files.writeString(file, Files.readString(file).replace(old, changed));
        return node.reload().orElse("applied");
    }

    RawClient connect(Node node, String options) throws IOException {
        RawClient client = new RawClient(node.clientPort(), options);
        opened.push(client);
        return client;
    }

    static String remote(Node hub) throws IOException {
        Path ports = Objects.requireNonNull(hub.config().files().portsDirectory())
                .resolve(Main.PROGRAM + "_" + ProcessHandle.current().pid() + ".ports");
        return "url: " + Files.readString(ports).replaceAll("(?s).*\"leaf\\w*\":\\[(\"[^\"]+\").*", "$1");
    }

    static int leafPort(Node hub) throws IOException {
        return Integer.parseInt(remote(hub).replaceAll(".*:|\"", ""));
    }

    /** Publishes until a subscriber of the subject is known to the node. */
    void awaitInterest(Node node, String subject) throws IOException {
        RawClient client = connect(node, "{\"verbose\":false,\"headers\":true,\"no_responders\":true}");
        client.subscribe("probe");
        await().atMost(Program.TIMEOUT).until(() -> hasInterest(client, subject));
    }

    static boolean hasInterest(RawClient client, String subject) throws IOException {
        client.send("PUB " + subject + " probe 0\r\n\r\nPING\r\n");
        boolean hasResponders = true;
        for (String line = client.line(); !line.equals("PONG"); line = client.line()) {
            hasResponders &= !line.startsWith("NATS/1.0 503");
        }
        return hasResponders;
    }
}
