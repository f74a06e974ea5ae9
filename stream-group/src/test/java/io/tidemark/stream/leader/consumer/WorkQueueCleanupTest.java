package io.tidemark.stream.leader.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/**
 * Work queue messages that were retained only for a mirror or source are removed with its consumer; all others stay.
 */
final class WorkQueueCleanupTest {
    private final LeaderHarness queue =
            new LeaderHarness(TestConfigs.stream(Retention.WORK_QUEUE)).consumer(copy("copy"));

    @Test
    void ackedMessagesAreRemovedAndUnackedOnesStay() {
        queue.consumer(TestConfigs.pull("worker")
                .filter("s.a")
                .maxDeliver(1)
                .maxAckPending(-1)
                .build());
        queue.publish("s.a", "s.other");
        queue.pull("worker", "inbox", 1);
        queue.pass(31 * LeaderHarness.SECOND);
        queue.publish(Collections.nCopies(5002, "s.a").toArray(String[]::new));
        queue.pull("worker", "inbox", 5001);
        queue.settle();
        queue.acks("worker", 4, 5003);
        queue.pass(LeaderHarness.SECOND);
        assertThat(queue.stored()).hasSize(5004);

        queue.removeConsumer("copy");

        assertThat(queue.stored())
                .as("given up, of no worker, pending, not delivered")
                .containsExactly(1L, 2L, 3L, 5004L);
    }

    @Test
    void messagesThatAnotherSourcingConsumerNeedsStayUntilItIsRemoved() {
        queue.consumer(copy("other")).consumer(TestConfigs.pull("worker").build());
        queue.publish("s.a");
        finish(1);

        queue.removeConsumer("copy");
        assertThat(queue.stored()).containsExactly(1L);

        queue.removeConsumer("other");
        assertThat(queue.stored()).isEmpty();
    }

    @Test
    void messagesSkippedByANarrowerFilterStay() {
        queue.consumer(TestConfigs.pull("worker").filter("s.a").build());
        queue.publish("s.b", "s.a");
        finish(2);
        queue.consumer(TestConfigs.pull("worker").build());
        queue.publish("s.b");
        finish(3);

        queue.removeConsumer("copy");

        assertThat(queue.stored()).contains(1L).doesNotContain(3L);
    }

    @Test
    void messagesSkippedByAResetStay() {
        queue.consumer(TestConfigs.pull("worker").build());
        queue.publish("s.a", "s.a");
        queue.operate(new FrameOperation.ResetConsumer("worker", 2));
        queue.settle();
        finish(2);

        queue.removeConsumer("copy");

        assertThat(queue.stored()).containsExactly(1L);
    }

    private void finish(long sequence) {
        queue.pull("worker", "inbox", 1);
        queue.settle();
        queue.ack("worker", AckKind.ACK, sequence);
        queue.settle();
    }

    /** A sourcing consumer that takes a single message and never confirms it. */
    private static ConsumerConfig copy(String name) {
        return TestConfigs.push(name, "to." + name)
                .acks(AckPolicy.FLOW_CONTROL)
                .flowing(LeaderHarness.SECOND)
                .maxAckPending(1)
                .asking("_nats.mirror.stream", name)
                .build();
    }
}
