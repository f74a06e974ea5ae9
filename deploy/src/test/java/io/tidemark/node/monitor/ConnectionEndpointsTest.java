package io.tidemark.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.Program;
import io.tidemark.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionEndpointsTest {
    @Test
    void connectionsThatAreIdleLongestOrHaveStoppedLastComeFirst(@TempDir Path directory)
            throws IOException, InterruptedException {
        try (RunningNode node = new RunningNode(directory)) {
            for (int i = 1; i <= 2; i++) {
                String closed = "\"total\": " + i;
                node.connect(RunningNode.WITHOUT).close();
                await().atMost(Program.TIMEOUT)
                        .until(() -> node.get("connz?state=closed").body().contains(closed));
                long seenAt = System.currentTimeMillis();
                await().until(() -> System.currentTimeMillis() > seenAt);
            }

            assertThat(node.get("connz?state=closed&sort=idle").body()).containsSubsequence("\"cid\": 1", "\"cid\": 2");
            assertThat(node.get("connz?state=closed&sort=stop").body()).containsSubsequence("\"cid\": 2", "\"cid\": 1");
        }
    }
}
