package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.LeaderHarness.expiring;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.push;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import org.junit.jupiter.api.Test;

/** Tests clients that disconnect briefly or for good. */
final class PresenceTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    @Test
    void aPullOutlivesItsClientsReconnect() {
        stream.consumer(pull("c").build());
        stream.publish("s.1");
        stream.pull("c", "inbox", expiring(2, 30 * SECOND, false));
        stream.settle();

        stream.outbox.silent.add("inbox");
        stream.ack("c", AckKind.ACK, 1);
        stream.pass(SECOND);
        stream.outbox.silent.remove("inbox");
        stream.publish("s.2");

        assertThat(stream.taken()).containsExactly("inbox: s.1#1 x1", "inbox: s.2#2 x1");
    }

    @Test
    void aResetConsumerRestartsForWaitingPulls() {
        stream.consumer(pull("c").build());
        stream.publish("s.1", "s.2", "s.3");
        stream.pull("c", "inbox", 3);
        stream.settle();
        stream.ack("c", AckKind.ACK, 1);
        stream.pull("c", "inbox", 2);
        stream.settle();
        stream.taken();

        stream.operate(new FrameOperation.ResetConsumer("c", 2));
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.2#2 x1", "inbox: s.3#3 x1");
        assertThat(stream.status("c").deliveredConsumerSequence()).isEqualTo(2);
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(1);
    }

    @Test
    void aDeliveryInFlightDuringAResetSkipsNoMessage() {
        stream.consumer(pull("c").build());
        stream.publish("s.1", "s.2", "s.3");
        stream.pull("c", "inbox", 2);
        stream.settle();
        stream.taken();

        stream.operate(new FrameOperation.ResetConsumer("c", 1)); // in the log before the next delivery
        stream.pull("c", "inbox", 3);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.1#1 x1", "inbox: s.2#2 x1", "inbox: s.3#3 x1");
    }

    @Test
    void anAbandonedPushConsumerIsRemovedDespiteUnackedMessages() {
        stream.consumer(push("p", "deliver").inactiveAfter(2 * SECOND).build());
        stream.publish("s.1");
        stream.outbox.silent.add("deliver");
        stream.tell(leader -> leader.interestChanged("p", stream.nowNanos));

        stream.pass(3 * SECOND);

        assertThat(stream.inactive).containsExactly("p");
    }

    @Test
    void theRemovalOfAnInactiveConsumerIsAskedForAgain() {
        stream.consumer(pull("c").inactiveAfter(SECOND).build());

        stream.pass(25 * SECOND);

        assertThat(stream.inactive).containsExactly("c", "c", "c");
    }
}
