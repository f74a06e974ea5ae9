package io.tidemark.gateway.sourcing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.RawClient;
import io.tidemark.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mirrors and sources that read through a consumer: a message stored in the copy is acked in the origin. */
final class ConsumerSourceTest {
    private static final String CONSUMER =
            "{\"stream_name\":\"Q\",\"config\":{\"durable_name\":\"C\",\"deliver_subject\":\"to.copy\",\"ack_policy\":\"%s\"}}";
    private static final String THROUGH = "{\"name\":\"Q\",\"consumer\":{\"name\":\"C\",\"deliver_subject\":\"%s\"}}";

    @Test
    void aWorkQueueIsEmptiedAsFarAsTheCopyHasRoom(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            queue(client, "flow_control");
            client.request(
                    "$JS.API.STREAM.CREATE.COPY",
                    "{\"name\":\"COPY\",\"max_msgs\":3,\"discard\":\"new\",\"sources\":[" + THROUGH.formatted("to.copy")
                            + "]}");

            assertThat(shown(client, "Q", "\"messages\":2")).contains("\"first_seq\":4");
            assertThat(shown(client, "COPY", "\"seq\":3")).contains("\"messages\":3");

            client.request("$JS.API.STREAM.PURGE.COPY", "");
            assertThat(shown(client, "Q", "\"messages\":0")).contains("\"first_seq\":6");
            assertThat(shown(client, "COPY", "\"seq\":5"))
                    .contains("\"messages\":2")
                    .contains("\"last_seq\":5");

            client.request("$JS.API.STREAM.DELETE.Q", "");
            queue(client, "flow_control");
            assertThat(shown(client, "COPY", "\"messages\":3"))
                    .as("a new queue of that name is copied from its beginning")
                    .contains("\"last_seq\":6");
        }
    }

    @Test
    void anUnsuitableConsumerIsReported(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            queue(client, "explicit");
            client.request(
                    "$JS.API.STREAM.CREATE.M", "{\"name\":\"M\",\"mirror\":" + THROUGH.formatted("to.copy") + "}");

            assertThat(shown(client, "M", "error")).contains("consumer C needs the ack policy flow_control");
            client.request("$JS.API.CONSUMER.DELETE.Q.C", "");
            assertThat(shown(client, "M", "not found")).contains("consumer not found");
            client.request("$JS.API.CONSUMER.DURABLE.CREATE.Q.C", CONSUMER.formatted("flow_control"));
            assertThat(shown(client, "M", "\"messages\":5")).doesNotContain("error");
        }
    }

    @Test
    void aCopyThatNamesNoConsumerGetsOneThatTakesNothingFromWorkers(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            client.request(
                    "$JS.API.STREAM.CREATE.Q",
                    "{\"name\":\"Q\",\"subjects\":[\"q.*\"],\"retention\":\"workqueue\",\"max_consumers\":1}");
            client.request(
                    "$JS.API.CONSUMER.DURABLE.CREATE.Q.W",
                    "{\"stream_name\":\"Q\",\"config\":{\"durable_name\":\"W\",\"ack_policy\":\"explicit\",\"filter_subject\":\"q.work\"}}");
            client.request("q.work", "1");
            client.request("q.other", "2");

            client.request(
                    "$JS.API.STREAM.CREATE.M",
                    "{\"name\":\"M\",\"mirror\":{\"name\":\"Q\",\"opt_start_time\":\"2020-01-01T00:00:00Z\"}}");
            assertThat(shown(client, "Q", "\"messages\":1"))
                    .contains("\"messages\":1", "\"first_seq\":1", "\"consumer_count\":2");
            assertThat(shown(client, "M", "\"messages\":2")).contains("\"messages\":2");

            client.request("$JS.API.STREAM.DELETE.M", "");
            assertThat(shown(client, "Q", "\"consumer_count\":1")).contains("\"consumer_count\":1");
        }
    }

    @Test
    void aMirrorAcksNoMessagesOfARecreatedQueueAtSequencesItHasUsed(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            queue(client, "flow_control");
            client.request(
                    "$JS.API.STREAM.CREATE.M", "{\"name\":\"M\",\"mirror\":" + THROUGH.formatted("to.copy") + "}");
            assertThat(shown(client, "M", "\"messages\":5")).contains("\"messages\":5");

            client.request("$JS.API.STREAM.DELETE.Q", "");
            queue(client, "flow_control");

            assertThat(shown(client, "M", "other messages")).contains("other messages under sequences");
            assertThat(client.request("$JS.API.STREAM.INFO.Q", "")).contains("\"messages\":5");
        }
    }

    @Test
    void addingASourceOfTheSameOriginLosesNoBacklog(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory);
                RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            String copy =
                    "{\"name\":\"COPY\",\"discard\":\"new\",\"max_msgs\":%d,\"sources\":[{\"name\":\"I\",\"filter_subject\":\"a\"}%s]}";
            client.request(
                    "$JS.API.STREAM.CREATE.I",
                    "{\"name\":\"I\",\"subjects\":[\"a\",\"b\"],\"retention\":\"interest\"}");
            client.request("$JS.API.STREAM.CREATE.COPY", copy.formatted(1, ""));
            assertThat(shown(client, "I", "\"consumer_count\":1")).contains("\"consumer_count\":1");
            for (int i = 0; i < 5; i++) {
                client.request("a", "m");
            }

            client.request(
                    "$JS.API.STREAM.UPDATE.COPY", copy.formatted(10, ",{\"name\":\"I\",\"filter_subject\":\"b\"}"));

            assertThat(shown(client, "COPY", "\"messages\":5")).contains("\"messages\":5");
        }
    }

    private static void queue(RawClient client, String acks) throws IOException {
        client.request("$JS.API.STREAM.CREATE.Q", "{\"name\":\"Q\",\"subjects\":[\"q\"],\"retention\":\"workqueue\"}");
        assertThat(client.request("$JS.API.CONSUMER.DURABLE.CREATE.Q.C", CONSUMER.formatted(acks)))
                .contains("created");
        for (int i = 0; i < 5; i++) {
            assertThat(client.request("q", "m" + i)).contains("\"seq\":" + (i + 1));
        }
    }

    /** Returns the stream's info once it contains the text. */
    private static String shown(RawClient client, String stream, String text) throws IOException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        String info = "";
        while (!info.contains(text) && System.nanoTime() < deadline) {
            info = client.request("$JS.API.STREAM.INFO." + stream, "");
        }
        return info;
    }
}
