package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeadLetterPermissionsTest {
    @ParameterizedTest
    @CsvSource({"work, false", "dead.one, false", "dead.>, true", "$JS.API.STREAM.UPDATE.DEAD, true"})
    void aConsumerWithDeadLettersNeedsPermissionToPublishThem(
            String allowed, boolean isCreated, @TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory)) {
            String worker =
                    "{user: w, password: pw, permissions: {publish: [\"$JS.API.CONSUMER.>\", \"" + allowed + "\"]}}";
            assertThat(node.reload("{user: a, password: pw}", "{user: a, password: pw}, " + worker))
                    .isEmpty();
            try (RawClient owner = node.connect(RunningNode.WITH_STREAMS);
                    RawClient restricted = node.connect("{\"user\":\"w\",\"pass\":\"pw\"}")) {
                owner.request("$JS.API.STREAM.CREATE.WORK", "{\"name\":\"WORK\",\"subjects\":[\"work\"]}");
                owner.request("$JS.API.STREAM.CREATE.DEAD", "{\"name\":\"DEAD\",\"subjects\":[\"dead.>\"]}");

                String answer = restricted.request("$JS.API.CONSUMER.CREATE.WORK.C", """
                    {"stream_name":"WORK","config":{"durable_name":"C","ack_policy":"explicit","max_deliver":1,\
                    "metadata":{"tidemark.dead-letters":"DEAD"}}}""");

                assertThat(answer).contains(isCreated ? "\"num_pending\"" : "dead letters for stream DEAD need a user");
            }
        }
    }
}
