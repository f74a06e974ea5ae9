package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreReloadTest {
    @Test
    void aRaisedLimitAndNewTagsApplyAndALoweredLimitIsRefused(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), "jetstream { max_file_store: 1000 }");
        try (Nodes nodes = new Nodes(directory)) {
            Node node = nodes.start("a", "-c", file.toString());
            Files.writeString(file, "jetstream { max_file_store: 999 }");
            assertThat(node.reload().orElse("")).contains("JetStreamMaxStore: old=1000, new=999");
            Files.writeString(file, "jetstream { max_file_store: 100000 }, server_tags: [big]");

            assertThat(node.reload()).isEmpty();

            try (Client client = new Client(node)) {
                String stream = "{\"name\":\"S\",\"max_bytes\":50000,\"placement\":{\"tags\":[\"big\"]}}";
                Nodes.ask(client, "$JS.API.STREAM.CREATE.S", stream, answer -> !answer.contains("\"error\""));
                for (int i = 1; i <= 3; i++) {
                    assertThat(client.request("S", "x".repeat(2000))).contains("\"seq\":" + i);
                }
            }
        }
    }
}
