package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.LeaderHarness.expiring;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import org.junit.jupiter.api.Test;

/** After a planned step-down, no message is delivered twice. */
final class PlannedStepDownTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    @Test
    void thePositionOfAConsumerWithoutAcksIsRecorded() {
        stream.consumer(pull("c").acks(AckPolicy.NONE).build());
        stream.publish("s.1", "s.2", "s.3");
        stream.pull("c", "inbox", 2);
        stream.settle();
        stream.taken();

        retireAndFollow();
        stream.pull("c", "inbox", 1);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.3#3 x1");
    }

    @Test
    void theNextLeaderDeliversPrefetchedMessagesAtOnce() {
        stream.consumer(pull("c").build());
        stream.publish("s.1", "s.2", "s.3", "s.4", "s.5", "s.6", "s.7", "s.8");
        for (int i = 0; i < 4; i++) {
            stream.pull("c", "inbox", 1);
            stream.settle();
        }
        stream.taken();

        retireAndFollow();
        stream.pull("c", "inbox", 1);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.5#5 x1");
    }

    @Test
    void waitingPullsAreNotifiedWhenTheOnlyServerStops() {
        stream.consumer(pull("c").build());
        stream.pull("c", "inbox", expiring(5, 30 * SECOND, false));

        stream.prepareStepDown();

        RecordingOutbox.Sent sent = stream.outbox.take().get(0);
        assertThat(sent.status()).isEqualTo("409 Server Shutdown");
        assertThat(sent.headers()).contains("Nats-Pending-Messages: 5");
    }

    @Test
    void aLeaderThatIsNotReplacedResumesServing() {
        stream.consumer(pull("c").build());
        stream.prepareStepDown();
        stream.publish("s.1");
        stream.pull("c", "inbox", 1);
        stream.settle();
        assertThat(stream.taken()).isEmpty();

        stream.pass(6 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.1#1 x1");
    }

    private void retireAndFollow() {
        stream.prepareStepDown();
        stream.changeLeader();
        stream.settle();
        stream.taken();
    }
}
