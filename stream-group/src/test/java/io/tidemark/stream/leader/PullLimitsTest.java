package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.LeaderHarness.expiring;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.push;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when waiting pulls are served, rejected and terminated. */
final class PullLimitsTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    @Test
    void requestsAreServedInTurn() {
        stream.consumer(pull("c").build());
        stream.pull("c", "one", 2);
        stream.pull("c", "two", 2);

        stream.publish("s.a", "s.a", "s.a", "s.a");

        assertThat(stream.taken()).containsExactly("one: s.a#1 x1", "two: s.a#2 x1", "one: s.a#3 x1", "two: s.a#4 x1");
    }

    @Test
    void aTimeoutReportsTheRequestsRemainingBatch() {
        stream.consumer(pull("c").build());
        stream.publish("s.a");
        stream.pull("c", "inbox", expiring(3, SECOND, false));

        stream.pass(2 * SECOND);

        assertThat(stream.outbox.take().get(1).headers())
                .isEqualTo("NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 2\r\nNats-Pending-Bytes: 0\r\n\r\n");
    }

    @Test
    void aRequestWithoutABatchSizeReportsZeroPendingOnTimeout() {
        stream.consumer(pull("c").build());
        stream.pull("c", "inbox", expiring(0, SECOND, false));

        stream.pass(2 * SECOND);

        assertThat(stream.outbox.take().get(0).headers()).contains("Nats-Pending-Messages: 0\r\n");
    }

    @Test
    void anUnackedDeliveryIsSeenAtOnce() {
        stream.consumer(pull("c").acks(AckPolicy.NONE).build());
        stream.publish("s.a");

        stream.pull("c", "inbox", 1);

        assertThat(stream.status("c").lastDeliveredAtNanos()).isPositive();
    }

    @Test
    void aNoWaitRequestIsToldThatThereAreNoMessages() {
        stream.consumer(pull("c").build());

        stream.pull("c", "inbox", expiring(1, 0, true));
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: 404 No Messages");
    }

    @Test
    void aFetchEndsWhereTheStreamEnds() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.a");

        stream.pull("c", "inbox", expiring(5, SECOND, true));
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "inbox: s.a#2 x1", "inbox: 404 No Messages");
    }

    @Test
    void aFetchWaitsForItsFirstMessage() {
        stream.consumer(pull("c").build());
        stream.pull("c", "inbox", expiring(5, SECOND, true));
        stream.settle();
        assertThat(stream.taken()).isEmpty();

        stream.pass(2 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: 408 Request Timeout");
    }

    @Test
    void aByteBudgetIsKept() {
        stream.consumer(pull("c").build());
        stream.pull("c", "tight", new PullSpec(3, 0, false, 60, 0, StreamRequest.PriorityFields.NONE, ""));
        stream.pull("c", "wide", new PullSpec(1, 0, false, 1000, 0, StreamRequest.PriorityFields.NONE, ""));

        stream.publish("s.a", "s.a", "s.a");

        assertThat(stream.taken())
                .containsExactly(
                        "tight: s.a#1 x1",
                        "tight: 409 Message Size Exceeds MaxBytes",
                        "wide: s.a#2 x1",
                        "wide: 409 Batch Completed");
    }

    @Test
    void requestsThatAskTooMuchAreRefused() {
        stream.consumer(pull("c").maxBatch(10).maxWaiting(1).build());
        stream.consumer(push("p", "deliver").build());

        stream.pull("c", "batch", 11);
        stream.pull("c", "heartbeat", new PullSpec(1, SECOND, false, 0, SECOND, StreamRequest.PriorityFields.NONE, ""));
        stream.pull(
                "c",
                "priority",
                new PullSpec(1, 0, false, 0, 0, new StreamRequest.PriorityFields("", 10, 0, 0, "", false), ""));
        stream.pull("c", "json", new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "no json"));
        stream.pull("c", "waits", 1);
        stream.pull("c", "toomany", 1);
        stream.pull(
                "c", "quiet", new PullSpec(1, 10 * SECOND, false, 0, SECOND, StreamRequest.PriorityFields.NONE, ""));
        stream.pull("p", "push", 1);
        stream.settle();

        assertThat(stream.taken())
                .containsExactly(
                        "batch: 409 Exceeded MaxRequestBatch of 10",
                        "heartbeat: 400 Bad Request - heartbeat value too large",
                        "priority: 400 Bad Request - Priority must be between 0 and 9",
                        "json: 400 Bad Request - no json",
                        "toomany: 409 Exceeded MaxWaiting",
                        "push: 409 Consumer is push based");
    }

    @Test
    void anIdleRequestGetsHeartbeats() {
        stream.consumer(pull("c").build());
        stream.publish("s.a");
        stream.pull(
                "c", "inbox", new PullSpec(5, 10 * SECOND, false, 0, SECOND, StreamRequest.PriorityFields.NONE, ""));

        stream.pass(2 * SECOND + 1);

        List<RecordingOutbox.Sent> sent = stream.outbox.take();
        assertThat(sent).hasSize(3);
        assertThat(sent.get(2).headers())
                .isEqualTo("NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: 1\r\nNats-Last-Stream: 1\r\n\r\n");
    }

    @Test
    void aRequestWithoutASubscriberIsDropped() {
        stream.consumer(pull("c").build());
        stream.pull("c", "gone", 1);
        stream.pull("c", "here", 1);
        stream.outbox.silent.add("gone");

        stream.publish("s.a");

        assertThat(stream.taken()).containsExactly("here: s.a#1 x1");
    }

    @Test
    void aRequestOnACongestedLinkWaitsAndOthersAreServed() {
        stream.consumer(pull("c").build());
        stream.outbox.full.add("far");
        stream.pull("c", "far", 5);
        stream.pull("c", "near", 1);
        stream.publish("s.a", "s.a");
        assertThat(stream.taken()).containsExactly("near: s.a#1 x1");

        stream.outbox.full.clear();
        stream.pass(SECOND / 100);

        assertThat(stream.taken()).containsExactly("far: s.a#2 x1");
    }

    @Test
    void aPushConsumerWaitsForRoomOnItsLink() {
        stream.consumer(push("p", "far").build());
        stream.outbox.full.add("far");
        stream.publish("s.a");
        assertThat(stream.taken()).isEmpty();

        stream.outbox.full.clear();
        stream.pass(SECOND / 100);

        assertThat(stream.taken()).containsExactly("far: s.a#1 x1");
    }
}
