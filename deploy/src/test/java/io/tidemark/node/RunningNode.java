package io.tidemark.node;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A node in this JVM, on free local ports, with three accounts: the system account, one with JetStream and one without.
 */
public final class RunningNode implements AutoCloseable {
    public static final String SYSTEM = "{\"user\":\"sys\",\"pass\":\"pw\"}";
    public static final String WITH_STREAMS =
            "{\"user\":\"a\",\"pass\":\"pw\",\"name\":\"test\",\"lang\":\"none\",\"version\":\"1\"}";
    public static final String WITHOUT = "{\"user\":\"b\",\"pass\":\"pw\"}";

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path file;
    private final Node node;
    private final int monitorPort;

    public RunningNode(Path directory) throws IOException {
        file = directory.resolve("node.conf");

        Files.writeString(file, """
            server_name: n1
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            jetstream { store_dir: "%s" }
            accounts {
              $SYS { users: [{user: sys, password: pw}] }
              A { jetstream: enabled, users: [{user: a, password: pw}] }
              B { users: [{user: b, password: pw}] }
            }
            """.formatted(directory.resolve("data")));
        CommandLine line = CommandLine.parse(new String[] {"-c", file.toString()});
        node = new Node(read(line), () -> read(line));
        node.start();
        monitorPort = node.monitorPort();
    }

    private static NodeConfig read(CommandLine line) {
        return NodeConfig.read(line, Map.of(), NodeConfig.Defaults.ORIGINAL);
    }

    /**
     * Replaces the first occurrence of {@code old} in the configuration file and reloads. Returns the error, if any.
     */
    public Optional<String> reload(String old, String changed) throws IOException {
        String text = Files.readString(file);
        if (!text.contains(old)) {
            throw new IllegalArgumentException("not in the file: " + old);
        }
        Files.writeString(file, text.replace(old, changed));
        return node.reload();
    }

    public RawClient connect(String as) throws IOException {
        return new RawClient(node.clientPort(), as);
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://" + InetAddress.getLoopbackAddress().getHostAddress() + ":" + monitorPort + "/" + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        node.close();
    }
}
