package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import org.junit.jupiter.api.Test;

/** Tests how acks, naks and ack timeouts affect a delivered message. */
final class SettlingTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    @Test
    void unackedMessagesAreRedeliveredBeforeNewOnesRegardlessOfMaxAckPending() {
        stream.consumer(pull("c").maxAckPending(2).build());
        stream.publish("s.a", "s.a", "s.a");
        stream.pull("c", "inbox", 10);
        stream.settle();
        assertThat(stream.taken()).hasSize(2);

        stream.pass(31 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x2", "inbox: s.a#2 x2");
        stream.ack("c", AckKind.ACK, 1);
        stream.settle();
        assertThat(stream.taken()).containsExactly("inbox: s.a#3 x1");
    }

    @Test
    void aNakRedeliversTheMessageAtOnceOrAfterADelay() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.a");
        stream.pull("c", "inbox", 10);
        stream.settle();
        stream.taken();

        stream.ack("c", AckKind.NAK, 2);
        stream.ack("c", AckKind.NAK, 1, 5 * SECOND, "confirm");
        stream.settle();

        assertThat(stream.taken()).containsExactlyInAnyOrder("inbox: s.a#2 x2", "confirm: confirmed");
        stream.pass(6 * SECOND);
        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x2");
        assertThat(stream.advisories).containsExactly("nak 2", "nak 1");
    }

    @Test
    void backoffStretchesTheAckWait() {
        stream.consumer(pull("c").backoff(SECOND, 10 * SECOND).build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 10);

        stream.pass(2 * SECOND);
        assertThat(stream.taken()).hasSize(2);
        stream.pass(8 * SECOND);
        assertThat(stream.taken()).isEmpty();
        stream.pass(2 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x3");
    }

    @Test
    void aMessageInProgressIsNotDueYet() {
        stream.consumer(pull("c").build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 10);
        stream.pass(29 * SECOND);

        stream.ack("c", AckKind.IN_PROGRESS, 1, -1, "confirm");
        stream.pass(20 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "confirm: confirmed");
    }

    @Test
    void aMessageIsGivenUpAfterItsLastDelivery() {
        stream.consumer(pull("c").maxDeliver(2).build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 5);
        stream.pass(100 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "inbox: s.a#1 x2");
        assertThat(stream.advisories).containsExactly("max_deliver 1 x2");
        assertThat(stream.status("c").numAckPending()).isZero();
        assertThat(stream.status("c").floorStreamSequence())
                .as("nobody has acked it")
                .isZero();
    }

    @Test
    void withoutAWaitingPullGivingUpWaitsForTheNext() {
        stream.consumer(pull("c").maxDeliver(2).build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 2);
        stream.pass(100 * SECOND);
        assertThat(stream.advisories).isEmpty();
        assertThat(stream.status("c").numAckPending()).isEqualTo(1);

        stream.pull("c", "inbox", 1);
        stream.settle();

        assertThat(stream.advisories).containsExactly("max_deliver 1 x2");
    }

    @Test
    void anAckIsConfirmedAfterItsCommit() {
        stream.consumer(pull("c").build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 1);
        stream.settle();
        stream.taken();

        stream.ack("c", AckKind.ACK, 1, -1, "confirm");
        assertThat(stream.taken()).isEmpty();
        stream.settle();

        assertThat(stream.taken()).containsExactly("confirm: confirmed");
        stream.ack("c", AckKind.ACK, 1, -1, "again");
        stream.ack("c", AckKind.ACK, 2, -1, "beyond");
        stream.settle();
        assertThat(stream.taken()).containsExactly("again: confirmed");
    }

    @Test
    void ackNextAcksTheMessageAndPullsAnother() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b");
        stream.pull("c", "inbox", 1);
        stream.settle();

        stream.ack("c", AckKind.NEXT, 1, -1, "inbox");
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "inbox: s.b#2 x1");
        assertThat(stream.status("c").numAckPending()).isEqualTo(1);
    }

    @Test
    void ackAllSettlesEverythingBelow() {
        stream.consumer(pull("c").acks(AckPolicy.ALL).build());
        stream.publish("s.a", "s.a", "s.a");
        stream.pull("c", "inbox", 3);
        stream.settle();

        stream.ack("c", AckKind.ACK, 2);
        stream.settle();

        assertThat(stream.status("c").numAckPending()).isEqualTo(1);
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(2);
        assertThat(stream.status("c").floorConsumerSequence()).isEqualTo(2);
    }

    @Test
    void aWorkQueueRemovesAMessageInTheEntryThatAcksIt() {
        LeaderHarness queue = new LeaderHarness(stream(Retention.WORK_QUEUE));
        queue.consumer(pull("c").build());
        queue.publish("s.a", "s.b", "s.c");
        queue.pull("c", "inbox", 2);
        queue.settle();

        queue.ack("c", AckKind.ACK, 2, -1, "confirm");
        queue.settle();

        assertThat(queue.stored()).containsExactly(1L, 3L);
        assertThat(queue.status("c").numPending()).isEqualTo(1);
    }

    @Test
    void aMessageThatWasGivenUpStaysInAWorkQueueUntilALateAck() {
        LeaderHarness queue = new LeaderHarness(stream(Retention.WORK_QUEUE));
        queue.consumer(pull("c").maxDeliver(1).build());
        queue.publish("s.a");
        queue.pull("c", "inbox", 2);
        queue.pass(40 * SECOND);
        assertThat(queue.advisories).containsExactly("max_deliver 1 x1");
        assertThat(queue.stored()).containsExactly(1L);

        queue.ack("c", AckKind.ACK, 1, -1, "late");
        queue.settle();

        assertThat(queue.stored()).isEmpty();
    }

    @Test
    void interestKeepsAMessageUntilEveryConsumerHasSettledIt() {
        LeaderHarness interest = new LeaderHarness(stream(Retention.INTEREST));
        interest.consumer(pull("a").build());
        interest.consumer(pull("b").acks(AckPolicy.NONE).build());
        interest.publish("s.a", "s.b");
        interest.pull("a", "inbox", 2);
        interest.settle();
        interest.ack("a", AckKind.ACK, 1);
        interest.settle();
        assertThat(interest.stored()).containsExactly(1L, 2L);

        interest.pull("b", "other", 2);
        interest.settle();

        assertThat(interest.stored()).containsExactly(2L);
    }
}
