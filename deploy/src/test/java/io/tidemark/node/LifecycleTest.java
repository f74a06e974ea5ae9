package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.MemoryWatch;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LifecycleTest {
    private static final String ANYBODY = "{\"name\":\"test\",\"lang\":\"none\",\"version\":\"1\"}";

    @TempDir
    Path directory;

    @Test
    void aNodeWhoseStoreFailsOnAHealthyDiskRestartsWithAllAckedMessages() throws IOException {
        Node node = start();
        try (RawClient client = new RawClient(node.clientPort(), ANYBODY)) {
            assertThat(client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}"))
                    .contains("\"messages\":0");
            assertThat(client.request("s", "kept")).contains("\"seq\":1");
        }
        RatisHost host = Objects.requireNonNull(node.backend()).host().orElseThrow();
        Path files = directory.resolve("jetstream/store");
        Path away = Files.move(files, directory.resolve("away"));
        assertThatThrownBy(host::flush).isInstanceOf(StorageException.class);
        Files.move(away, files);

        assertThat(new Lifecycle(node, new AtomicBoolean()).awaitEnd(new MemoryWatch(status -> {})))
                .isEqualTo(Lifecycle.START_AGAIN);

        try (Node again = start();
                RawClient client = new RawClient(again.clientPort(), ANYBODY)) {
            assertThat(client.request("$JS.API.STREAM.INFO.S", "")).contains("\"messages\":1");
            assertThat(client.request("s", "more")).contains("\"seq\":2");
        }
    }

    private Node start() {
        CommandLine line =
                CommandLine.parse(new String[] {"-js", "-a", "127.0.0.1", "-p", "-1", "-sd", directory.toString()});
        Node node = new Node(
                NodeConfig.read(line, Map.of(), NodeConfig.Defaults.ORIGINAL),
                () -> NodeConfig.read(line, Map.of(), NodeConfig.Defaults.ORIGINAL));
        node.start();
        return node;
    }
}
