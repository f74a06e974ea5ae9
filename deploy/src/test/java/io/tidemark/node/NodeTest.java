package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.process.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeTest {
    @ParameterizedTest
    @ValueSource(strings = {"websocket { no_tls: true, ", "leafnodes { "})
    void aListenerWhosePortIsInUseIsReported(String listener, @TempDir Path directory) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            Path file = Files.writeString(
                    directory.resolve("node.conf"),
                    "listen: \"127.0.0.1:-1\"\n" + listener + "listen: \"" + address + "\" }\n");
            CommandLine line = CommandLine.parse("-c", file.toString());

            try (Node node = new Node(Main.read(line), () -> Main.read(line))) {
                assertThatThrownBy(node::start)
                        .isInstanceOf(StartException.class)
                        .hasMessage("Error listening on port: " + address + ", \"listen tcp " + address
                                + ": bind: address already in use\"");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "70000 | listen: \"127.0.0.1:70000\"",
                "70000 | http: \"127.0.0.1:70000\"",
                "70000 | websocket { listen: \"127.0.0.1:70000\", no_tls: true }",
                "70000 | leafnodes { listen: \"127.0.0.1:70000\" }",
                "70000 | cluster { name: c, listen: \"127.0.0.1:70000\" }",
                "70000 | cluster { name: c, listen: \"127.0.0.1:-1\", raft_port: 70000 }",
                "66000 | cluster { name: c, listen: \"127.0.0.1:65000\" }",
            })
    void aListenerWithAnInvalidPortIsReported(int port, String listener, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), """
            server_name: n1
            port: -1
            jetstream { store_dir: "%s" }
            %s
            """.formatted(directory, listener));
        CommandLine line = CommandLine.parse("-c", file.toString());

        try (Node node = new Node(Main.read(line), () -> Main.read(line))) {
            assertThatThrownBy(node::start)
                    .isInstanceOf(StartException.class)
                    .hasMessageStartingWith("Error listening on port: 127.0.0.1:" + port + ", ");
        }
    }
}
