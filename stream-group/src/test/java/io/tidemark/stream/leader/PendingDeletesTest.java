package io.tidemark.stream.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Messages that are being removed incrementally are not delivered to consumers in the meantime. */
final class PendingDeletesTest {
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
    void aRequestForCountsWaitsUpToASecondForHiddenMessagesToBeRemoved() {
        LeaderHarness stream = expiring();
        List<Integer> counts = new ArrayList<>();
        Runnable ask = () -> stream.leader()
                .whenCounted(stream.nowNanos, () -> counts.add(stream.stored().size()));

        ask.run();
        stream.nowNanos += LeaderHarness.SECOND / 2;
        ask.run();
        stream.run();
        assertThat(counts).isEmpty();
        stream.nowNanos += LeaderHarness.SECOND / 2;
        stream.run();
        assertThat(counts).containsExactly(15_001);
        stream.settle();
        ask.run();

        assertThat(counts).containsExactly(15_001, 1, 1);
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

    @Test
    void theLastMessageReportsNonePendingEvenRightAfterALargePurge() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
        publish(stream, 20_000, "s.a");
        stream.consumer(TestConfigs.pull("c").acks(AckPolicy.NONE).build());
        stream.pull("c", "inbox", 1);

        stream.operate(new FrameOperation.Purge("", 0, 2));
        stream.settle();
        stream.pull("c", "inbox", 2);

        assertThat(stream.outbox.take()).extracting(sent -> sent.token(8)).containsExactly("19999", "1", "0");
    }

    @Test
    void expiredMessagesAreNotDeliveredDuringTheSweep() {
        LeaderHarness stream = expiring();
        stream.pull("c", "inbox", 1);

        assertThat(stream.stored()).hasSize(15_001);
        assertThat(stream.taken()).containsExactly("inbox: s.new#25001 x1");
    }

    @Test
    void raisingMaxAgeBringsNoMessageBack() {
        LeaderHarness stream = new LeaderHarness(aging(10));
        publish(stream, 50_000, "s.older");
        stream.nowNanos += 5 * LeaderHarness.SECOND;
        stream.publish("s.old");
        stream.nowNanos += 11 * LeaderHarness.SECOND;
        stream.applyOne();

        stream.configure(aging(14));

        assertThat(stream.stored()).isEmpty();
    }

    @Test
    void aNewConsumerGetsNoMessagesThatWereRemovedWithAnotherConsumer() {
        LeaderHarness stream = losingInterest();

        stream.consumer(TestConfigs.pull("new").build());
        stream.pass(LeaderHarness.SECOND / 10);

        assertThat(stream.status("new").numPending()).isEqualTo(1);
    }

    @Test
    void aNewConsumerDoesNotWaitForASweepThatTakesLong() {
        LeaderHarness stream = losingInterest();
        stream.wantConsumer(TestConfigs.pull("new").build());
        stream.run();

        stream.nowNanos += 2 * LeaderHarness.SECOND;
        stream.settle();

        assertThat(stream.storedConsumers()).isEqualTo(2);
        assertThat(stream.status("new").numPending()).isGreaterThan(1);
    }

    @Test
    void theSweepAfterRemovingAConsumerWithMaxDeliverStartsAtItsPosition() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.INTEREST));
        stream.consumer(TestConfigs.pull("lags").filter("s.kept").build());
        stream.consumer(TestConfigs.pull("goes").filter("s.a").maxDeliver(1).build());
        publish(stream, 25_000, "s.kept");
        stream.publish("s.a", "s.a");
        stream.pull("goes", "inbox", 1);
        stream.settle();

        stream.wantNoConsumer("goes");
        for (int entry = 0; entry < 2 && stream.storedConsumers() == 2; entry++) {
            stream.applyOne();
        }

        assertThat(stream.stored()).hasSize(25_000);
    }

    private static LeaderHarness expiring() {
        LeaderHarness stream = new LeaderHarness(aging(10));
        stream.consumer(TestConfigs.pull("c").acks(AckPolicy.NONE).build());
        publish(stream, 25_000, "s.old");
        stream.nowNanos += 5 * LeaderHarness.SECOND;
        stream.publish("s.new");
        stream.nowNanos += 6 * LeaderHarness.SECOND;
        stream.applyOne();
        return stream;
    }

    private static StreamConfig aging(int seconds) {
        return TestConfigs.stream(
                Retention.LIMITS,
                new StreamLimits(-1, -1, -1, seconds * LeaderHarness.SECOND, -1, -1, Discard.OLD, false));
    }

    /** Only the first message is still needed, and the sweep of the others has begun. */
    private static LeaderHarness losingInterest() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.INTEREST));
        stream.consumer(TestConfigs.pull("stays").filter("s.kept").build());
        stream.consumer(TestConfigs.pull("goes").build());
        stream.publish("s.kept");
        publish(stream, 35_000, "s.a");
        stream.wantNoConsumer("goes");
        stream.applyOne();
        return stream;
    }

    private static void publish(LeaderHarness stream, int count, String subject) {
        for (int done = 0; done < count; done += 5000) {
            stream.publish(Collections.nCopies(5000, subject).toArray(String[]::new));
        }
    }
}
