package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How nodes discover each other, and which nodes they admit. */
class ClusterFormingTest {
    private Nodes nodes;

    @BeforeEach
    void open(@TempDir Path directory) {
        nodes = new Nodes(directory);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static String stream(String name, int replicas) {
        return "{\"name\":\"" + name + "\",\"subjects\":[\"" + name + ".>\"],\"num_replicas\":" + replicas + "}";
    }

    private static void create(Client client, String name, int replicas) {
        Nodes.ask(client, "$JS.API.STREAM.CREATE." + name, stream(name, replicas), answer -> {
            boolean isCreated = !answer.contains("\"error\"");
            // Until there are enough nodes, a create may fail with a temporary error, but never with a permanent one.
            assertThat(isCreated || answer.contains("\"code\":503")).as(answer).isTrue();
            return isCreated;
        });
    }

    @Test
    void aChainOfRoutesFormsAFullMesh() {
        Node first = nodes.start("a");
        Node second = nodes.start("b", "--routes", Nodes.routes(first));
        Node third = nodes.startPlain("c", List.of("--routes", Nodes.routes(second)));
        Node fourth = nodes.start("d", "--routes", Nodes.routes(third));
        try (Client client = new Client(fourth)) {
            create(client, "S", 3);
        }

        nodes.stop(second);

        try (Client here = new Client(first);
                Client there = new Client(fourth)) {
            here.subscribe("news");
            Nodes.ask(there, "$JS.API.STREAM.INFO.S", "", answer -> answer.contains("\"name\":\"S\""));
            there.publish("news", "still linked");
            assertThat(here.find("still linked")).isEqualTo("still linked");
        }
    }

    @Test
    void theNameOfARunningNodeCannotBeReused() {
        Node first = nodes.start("a");
        Node second = nodes.start("b", "--routes", Nodes.routes(first));
        Node third = nodes.start("c", "--routes", Nodes.routes(first, second));
        try (Client client = new Client(third)) {
            create(client, "S", 3);
            create(client, "ONE", 1);
        }

        Node copy = nodes.startOn("copy", "c", "--routes", Nodes.routes(first, second));

        assertThat(Nodes.linkedTo(copy)).isEmpty();
        nodes.stop(copy);
        try (Client client = new Client(first)) {
            assertThat(client.request("S.x", "published")).contains("\"stream\":\"S\"");
            assertThat(client.request("ONE.x", "published")).contains("\"stream\":\"ONE\"");
        }
    }

    @Test
    void nodesWithCertificatesFromOneCaConnectOverTls(@TempDir Path directory) throws IOException {
        Path certificates = Path.of("..", "client-gateway", "src", "test", "resources", "tls")
                .toAbsolutePath();
        Path file = directory.resolve("tls.conf");
        Files.writeString(file, """
            cluster { name: c, listen: "127.0.0.1:-1", tls {
              cert_file: "%1$s/server.pem", key_file: "%1$s/server.key", ca_file: "%1$s/ca.pem"
            } }
            """.formatted(certificates));

        Node first = nodes.start("a", "-c", file.toString());
        Node second = nodes.start("b", "-c", file.toString(), "--routes", Nodes.routes(first));
        Node plain = nodes.startPlain("c", List.of("--routes", Nodes.routes(first)));

        assertThat(Nodes.linkedTo(plain)).isEmpty();
        try (Client client = new Client(second)) {
            create(client, "S", 2);
            assertThat(client.request("S.x", "on both nodes")).contains("\"seq\":1");
        }
    }

    @Test
    void onlyNodesThatKnowTheSecretCanJoin() {
        Node first = nodes.startPlain("a", List.of("--cluster", "nats://route:secret@127.0.0.1:-1"));
        Node member = nodes.startPlain(
                "b", List.of("--cluster", "nats://route:secret@127.0.0.1:-1", "--routes", Nodes.routes(first)));
        Node stranger = nodes.startPlain(
                "c", List.of("--cluster", "nats://route:guess@127.0.0.1:-1", "--routes", Nodes.routes(first)));

        assertThat(Nodes.linkedTo(member)).containsExactly("a");
        assertThat(Nodes.linkedTo(stranger)).isEmpty();
        assertThat(Nodes.linkedTo(first)).containsExactly("b");
    }
}
