package io.tidemark.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.json.Json;
import io.tidemark.node.Main;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The expected fields are those that nats-server 2.15.1 shows for the same configuration files. */
class ListenerVarzTest {
    @TempDir
    private Path directory;

    private NodeConfig read(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), text);
        return Main.read(CommandLine.parse("-c", file.toString()));
    }

    private String leafNodes(String text) throws IOException {
        NodeConfig config = read(text);
        return Json.object(json -> ListenerVarz.leafNodes(json, config, 7422)).utf8();
    }

    @Test
    void leafNodesAreShownAsTheyAreConfigured() throws IOException {
        assertThat(leafNodes("port: 4222")).isEqualTo("{}");
        assertThat(leafNodes("leafnodes { listen: \"127.0.0.1:7422\" }"))
                .isEqualTo("{\"host\":\"127.0.0.1\",\"port\":7422,\"auth_timeout\":2.0,\"tls_timeout\":2.0}");
        assertThat(leafNodes("""
            accounts { A { users: [{user: a, password: a}] } }
            leafnodes { remotes: [ {
              urls: ["nats-leaf://u:secret@hub:7422"], account: A, deny_imports: ["a.b"], deny_exports: ["c"] } ] }
            """)).isEqualTo("""
                {"remotes":[{"local_account":"A","urls":["hub:7422"],"deny":{"exports":["c"],"imports":["a.b"]}}]}\
                """);
    }

    @Test
    void webSocketsAreShownAsTheyAreConfigured() throws IOException {
        NodeConfig config = read("websocket { listen: \"127.0.0.1:8080\", no_tls: true, same_origin: true }");

        assertThat(Json.object(json -> ListenerVarz.webSocket(json, config, 8080))
                        .utf8())
                .isEqualTo("""
                    {"host":"127.0.0.1","port":8080,"no_tls":true,"same_origin":true}\
                    """);
    }
}
