package io.tidemark.stream.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.StreamConfig.Discard;
import io.tidemark.stream.model.StreamConfig.Retention;
import io.tidemark.stream.model.StreamConfig.StreamLimits;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is removed in steps reaches no consumer meanwhile. */
final class DoomedMessagesTest {
    @Test
    void aLoweredLimitPerSubjectHoldsForConsumersAtOnce() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
        stream.consumer(TestConfigs.pull("c").acks(AckPolicy.NONE).build());
        stream.publish(Collections.nCopies(13_000, "s.1").toArray(String[]::new));

        stream.beginToConfigure(
                TestConfigs.stream(Retention.LIMITS, new StreamLimits(-1, -1, -1, 0, 2, -1, Discard.OLD, false)));
        stream.pull("c", "inbox", 1);

        assertThat(stream.stored()).hasSize(3000);
        assertThat(stream.taken()).containsExactly("inbox: s.1#12999 x1");
    }

    @Test
    void aPurgeThatIsLeftHalfDoneIsNotRedeliveredAndTheNextLeaderFinishesIt() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
        stream.consumer(TestConfigs.pull("c").build());
        stream.publish("s.x.2");
        stream.publish(Collections.nCopies(10_100, "s.x.1").toArray(String[]::new));
        stream.publish("s.1");
        stream.pull("c", "inbox", 1);
        stream.settle();
        assertThat(stream.taken()).containsExactly("inbox: s.x.2#1 x1");
        stream.ack("c", AckKind.NAK, 1);

        CompletableFuture<FrameOutcome> firstStep = stream.operate(FrameOperation.Purge.inSteps("s.x.*", 0, 0));
        stream.settle();
        assertThat(firstStep).isCompleted();
        stream.changeLeader();
        stream.settle();
        stream.pull("c", "inbox", 1);
        stream.pass(11 * LeaderHarness.SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.1#10102 x1");
        assertThat(stream.stored()).containsExactly(10_102L);
    }
}
