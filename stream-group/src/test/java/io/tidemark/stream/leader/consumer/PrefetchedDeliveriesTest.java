package io.tidemark.stream.leader.consumer;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With back-to-back pulls, the next deliveries are recorded in the log before they are requested. */
final class PrefetchedDeliveriesTest {
    private static final long MILLISECOND = SECOND / 1000;

    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    /** Three consecutive pulls get the first six of twelve messages. */
    private void pullThrice(TestConfigs.Draft consumer) {
        stream.consumer(consumer.build());
        stream.publish("s.1", "s.2", "s.3", "s.4", "s.5", "s.6", "s.7", "s.8", "s.9", "s.10", "s.11", "s.12");
        for (int i = 0; i < 3; i++) {
            stream.pull("c", "inbox", 2);
            stream.settle();
        }
        assertThat(stream.taken()).hasSize(6);
    }

    @Test
    void theNextPullDoesNotWaitForTheLog() {
        pullThrice(pull("c"));

        stream.pull("c", "inbox", 2);

        assertThat(stream.taken()).containsExactly("inbox: s.7#7 x1", "inbox: s.8#8 x1");
    }

    @Test
    void nobodySeesThem() {
        pullThrice(pull("c"));

        assertThat(stream.status("c").deliveredStreamSequence()).isEqualTo(6);
        assertThat(stream.status("c").deliveredConsumerSequence()).isEqualTo(6);
        assertThat(stream.status("c").numAckPending()).isEqualTo(6);
        assertThat(stream.status("c").numPending()).isEqualTo(6);
    }

    @Test
    void unrequestedDeliveriesAreWithdrawn() {
        pullThrice(pull("c"));
        stream.pass(50 * MILLISECOND);

        stream.changeLeader();
        stream.settle();
        stream.taken();
        assertThat(stream.status("c").deliveredConsumerSequence()).isEqualTo(6);
        stream.pull("c", "inbox", 2);
        stream.settle();

        assertThat(stream.outbox.take()).extracting(sent -> sent.token(6)).containsExactly("7", "8");
    }

    /** Finding and counting them again would scan all subjects. */
    @Test
    void withdrawnMessagesAreNotSearchedForAgain() {
        pullThrice(pull("c").filter("s.*"));
        int views = stream.views;

        stream.pass(50 * MILLISECOND);
        stream.pull("c", "inbox", 7);
        stream.settle();

        assertThat(stream.views).isEqualTo(views);
        assertThat(stream.outbox.take())
                .extracting(sent -> sent.token(5) + " " + sent.token(8))
                .containsExactly("7 5", "8 4", "9 3", "10 2", "11 1", "12 0");
    }

    /** The next leader can't know that they were never sent. */
    @Test
    void prefetchedMessagesCountAsDeliveredIfTheLeaderCrashes() {
        pullThrice(pull("c"));
        for (long sequence = 1; sequence <= 6; sequence++) {
            stream.ack("c", AckKind.ACK, sequence);
        }
        stream.settle();

        stream.changeLeader();
        stream.settle();
        stream.taken();
        stream.publish("s.13");
        stream.pull("c", "inbox", 3);
        stream.settle();
        assertThat(stream.taken()).containsExactly("inbox: s.13#13 x1");
        stream.pass(31 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.7#7 x2", "inbox: s.8#8 x2");
    }

    /** Another leader may have delivered them to another client by now, and confirmed the acks. */
    @Test
    void aPausedLeaderDoesNotSendPrefetchedMessages() {
        pullThrice(pull("c"));

        stream.nowNanos += 16 * SECOND;
        stream.pull("c", "inbox", 2);
        assertThat(stream.taken()).isEmpty();
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.7#7 x1", "inbox: s.8#8 x1");
    }

    @Test
    void redeliveriesComeFirst() {
        pullThrice(pull("c"));
        stream.ack("c", AckKind.NAK, 2);
        stream.settle();

        stream.pull("c", "inbox", 2);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.2#2 x2", "inbox: s.7#7 x1");
    }

    @Test
    void aFilterChangeTakesEffectAtOnce() {
        pullThrice(pull("c"));

        stream.consumer(pull("c").filter("s.9", "s.10").build());
        stream.pull("c", "inbox", 2);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.9#9 x1", "inbox: s.10#10 x1");
    }

    @Test
    void aPurgeRemovesPrefetchedMessages() {
        pullThrice(pull("c"));
        stream.operate(new FrameOperation.Purge("", 0, 0));
        stream.settle();
        stream.publish("s.13");

        stream.pull("c", "inbox", 2);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.13#13 x1");
        assertThat(stream.status("c").numPending()).isZero();
    }

    /** A message that was never sent would be given up on, or be settled by the ack of a later one. */
    @Test
    void nothingIsPrefetchedIfADeliveryAttemptMustNotBeLost() {
        pullThrice(pull("c").maxDeliver(1));
        stream.pull("c", "inbox", 2);
        assertThat(stream.taken()).isEmpty();

        LeaderHarness other = new LeaderHarness(stream(Retention.LIMITS));
        other.consumer(pull("c").acks(AckPolicy.ALL).build());
        other.publish("s.1", "s.2", "s.3", "s.4");
        for (int i = 0; i < 3; i++) {
            other.pull("c", "inbox", 1);
            other.settle();
        }
        other.taken();
        other.pull("c", "inbox", 1);

        assertThat(other.taken()).isEmpty();
    }

    @Test
    void largeMessagesAreNotPrefetched() {
        stream.consumer(pull("c").build());
        for (int i = 0; i < 4; i++) {
            Bytes payload = Bytes.wrap(new byte[20_000]);
            stream.operate(new FrameOperation.Append(new MessageBlock.Builder(64)
                    .add(Bytes.utf8("s.large"), Bytes.EMPTY, payload)
                    .build()));
        }
        stream.settle();
        for (int i = 0; i < 3; i++) {
            stream.pull("c", "inbox", 1);
            stream.settle();
        }
        stream.taken();

        stream.pull("c", "inbox", 1);
        assertThat(stream.taken()).isEmpty();
        stream.settle();

        assertThat(stream.taken()).hasSize(1);
    }

    @Test
    void aWorkerAtTheTailOfAFullStreamDoesNotWaitForTheLog() {
        holdAtMost(100);
        for (int round = 0; round < 20; round++) {
            long oldest = stream.stored().get(0);
            stream.pull("c", "inbox", 10);
            List<String> atOnce = stream.taken();
            if (round >= 10) {
                assertThat(atOnce).hasSize(10).first().isEqualTo("inbox: s.a#" + oldest + " x1");
            }
            for (int message = 0; message < 25; message++) {
                stream.publish("s.a");
                stream.pass(MILLISECOND);
            }
            stream.taken();
        }
    }

    @Test
    void aPullIsServedAlthoughEachPrefetchedMessageIsRemovedBeforeItIsRecorded() {
        holdAtMost(1);
        for (int round = 0; round < 10; round++) {
            stream.pull("c", "inbox", 1);
            for (int entry = 0; entry < 8; entry++) {
                stream.append("s.a");
                stream.applyOne();
            }
            assertThat(stream.taken()).hasSize(1);
        }
    }

    @Test
    void nothingIsPrefetchedForASlowWorker() {
        holdAtMost(100);
        for (int round = 0; round < 5; round++) {
            stream.pull("c", "inbox", 2);
            assertThat(stream.taken()).isEmpty();
            stream.pass(60 * MILLISECOND);
            assertThat(stream.taken()).hasSize(2);
        }
    }

    private void holdAtMost(int messages) {
        stream.configure(stream(Retention.LIMITS, new StreamLimits(-1, messages, -1, 0, -1, -1, Discard.OLD, false)));
        stream.consumer(pull("c").build());
        stream.publish(Collections.nCopies(messages, "s.a").toArray(String[]::new));
    }
}
