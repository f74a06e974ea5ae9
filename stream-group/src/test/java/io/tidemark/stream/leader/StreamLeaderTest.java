package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.LeaderHarness.expiring;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.push;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamLeaderTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    /** Otherwise another leader, with an image from between the two changes, could still restore the subject. */
    @Test
    void aRequestWaitsForAConsumerBeingCreatedButNotForAnUnknownOne() {
        LeaderHarness young = new LeaderHarness(LeaderFixtures.stream());
        List<String> served = new ArrayList<>();
        young.wantConsumer(TestConfigs.pull("coming").build());
        young.run();

        for (String name : List.of("coming", "unknown")) {
            young.leader().whenServed(name, () -> served.add(name), () -> served.add("turned away"));
        }
        assertThat(served).containsExactly("unknown");
        young.settle();

        assertThat(served).containsExactly("unknown", "coming");
    }

    @Test
    void aSubjectReleaseReachesTheLogEvenIfTheConfigIsUnchanged() {
        long before = stream.appliedRevision();

        stream.giveUp();

        assertThat(stream.appliedRevision()).isGreaterThanOrEqualTo(before + 2);
        long once = stream.appliedRevision();
        stream.pass(10 * SECOND);
        assertThat(stream.appliedRevision()).isEqualTo(once);
    }

    @Test
    void aConsumerThatIsDeletedWhileItIsCreatedDoesNotStay() {
        stream.createAndRemove(pull("c").build());

        assertThat(stream.storedConsumers()).isZero();
    }

    @Test
    void aPullGetsTheAvailableMessagesAndWaitsForTheRest() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b");

        stream.pull("c", "inbox", 3);
        stream.settle();
        stream.publish("s.c");

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "inbox: s.b#2 x1", "inbox: s.c#3 x1");
        assertThat(stream.status("c").numWaiting()).isZero();
    }

    @Test
    void theAckSubjectCarriesThePendingCount() {
        stream.consumer(pull("c").filter("s.a").build());
        stream.publish("s.a", "s.b", "s.a", "s.a");

        stream.pull("c", "inbox", 2);
        stream.settle();

        List<RecordingOutbox.Sent> sent = stream.outbox.take();
        assertThat(sent.get(0).reply()).matches("\\$JS\\.ACK\\.S\\.c\\.1\\.1\\.1\\.\\d+\\.2");
        assertThat(sent.get(1).reply()).matches("\\$JS\\.ACK\\.S\\.c\\.1\\.3\\.2\\.\\d+\\.1");
        assertThat(stream.status("c").numPending()).isEqualTo(1);
    }

    @Test
    void noDeliveryIsSentBeforeItIsRecorded() {
        stream.consumer(pull("c").build());
        stream.publish("s.a");

        stream.pull("c", "inbox", 1);

        assertThat(stream.taken()).isEmpty();
        stream.settle();
        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1");
    }

    @Test
    void acksWaitForTheNextDeliveriesAndShareTheirEntry() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b", "s.c", "s.d");
        stream.pull("c", "inbox", 2);
        stream.settle();

        stream.acks("c", 1, 2);
        assertThat(stream.group.pending()).isZero();
        stream.pull("c", "inbox", 2);

        assertThat(stream.group.pending()).isEqualTo(1);
        stream.settle();
        assertThat(stream.status("c").numAckPending()).isEqualTo(2);
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(2);
    }

    @Test
    void acksWithoutFollowingDeliveriesAreRecordedSoon() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b");
        stream.pull("c", "inbox", 2);
        stream.settle();

        stream.acks("c", 1, 2);
        stream.settle();
        assertThat(stream.status("c").numAckPending()).isEqualTo(2);
        stream.pass(SECOND / 50);

        assertThat(stream.status("c").numAckPending()).isZero();
    }

    @Test
    void acksOfAFullConsumerAreRecordedAtOnce() {
        stream.consumer(pull("c").maxAckPending(2).build());
        stream.publish("s.a", "s.b", "s.c");
        stream.pull("c", "inbox", 3);
        stream.settle();

        stream.acks("c", 1, 1);
        stream.settle();

        assertThat(stream.taken()).containsExactly("inbox: s.a#1 x1", "inbox: s.b#2 x1", "inbox: s.c#3 x1");
    }

    /** One command holds about two thousand deliveries; those that don't fit go into the next one. */
    @Test
    void deliveriesThatFindNoRoomInAnEntryComeWithTheNext() {
        List<String> consumers = List.of("c1", "c2", "c3", "c4", "c5", "c6");
        for (String consumer : consumers) {
            stream.consumer(pull(consumer).build());
            stream.pull(consumer, consumer, 500);
        }

        stream.publish(Collections.nCopies(500, "s.a").toArray(String[]::new));
        stream.settle();

        List<String> taken = stream.taken();
        for (String consumer : consumers) {
            assertThat(taken)
                    .filteredOn(line -> line.startsWith(consumer + ": "))
                    .hasSize(500);
        }
    }

    @Test
    void acksThatCameBeforeAConsumersDeletionCount() {
        LeaderHarness queue = new LeaderHarness(stream(Retention.WORK_QUEUE));
        queue.consumer(pull("c").build());
        queue.publish("s.a", "s.b");
        queue.pull("c", "inbox", 1);
        queue.settle();

        queue.acks("c", 1, 1);
        queue.removeConsumer("c");
        queue.settle();

        assertThat(queue.stored()).containsExactly(2L);
    }

    @Test
    void aPushConsumerDeliversOnlyIfThereIsASubscriber() {
        stream.outbox.silent.add("deliver");
        stream.consumer(push("p", "deliver").build());
        stream.publish("s.a");
        assertThat(stream.taken()).isEmpty();
        assertThat(stream.status("p").pushBound()).isFalse();

        stream.outbox.silent.clear();
        stream.leader().interestChanged("p", stream.nowNanos);
        stream.settle();

        assertThat(stream.taken()).containsExactly("deliver: s.a#1 x1");
        assertThat(stream.status("p").pushBound()).isTrue();
    }

    @Test
    void anIdlePushConsumerSendsHeartbeats() {
        stream.consumer(
                push("p", "deliver").acks(AckPolicy.NONE).heartbeat(SECOND).build());
        stream.publish("s.a");
        stream.taken();

        stream.pass(SECOND + 1);

        assertThat(stream.outbox.take().get(0).headers())
                .isEqualTo("NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: 1\r\nNats-Last-Stream: 1\r\n\r\n");
    }

    @Test
    void flowControlHoldsAPushConsumerThatDoesNotAnswer() {
        stream.consumer(
                push("p", "deliver").acks(AckPolicy.NONE).flowing(5 * SECOND).build());
        String large = "s." + "x".repeat(9_000);
        for (int i = 0; i < 40; i++) {
            stream.publish(large, large, large, large);
        }

        List<RecordingOutbox.Sent> sent = stream.outbox.take();
        List<RecordingOutbox.Sent> asked =
                sent.stream().filter(RecordingOutbox.Sent::isStatus).toList();
        assertThat(asked).hasSize(1);
        assertThat(asked.get(0).reply()).matches("\\$JS\\.FC\\.S\\.p\\.[0-9a-z]{4}");
        int before = sent.size() - 1;
        assertThat(before).isBetween(100, 130);

        stream.answer("p", asked.get(0).reply(), 0, 0);
        stream.settle();

        assertThat(stream.outbox.take().size() + before).isGreaterThanOrEqualTo(160);
    }

    @Test
    void headersOnlyReportsThePayloadSize() {
        stream.consumer(pull("c").headersOnly().build());
        stream.publish("s.abc");
        stream.pull("c", "inbox", 1);
        stream.settle();

        RecordingOutbox.Sent sent = stream.outbox.take().get(0);
        assertThat(sent.payload()).isEmpty();
        assertThat(sent.headers()).isEqualTo("NATS/1.0\r\nNats-Msg-Size: 5\r\n\r\n");
    }

    @Test
    void aRateLimitSlowsDown() {
        StreamLimits limits = new StreamLimits(-1, -1, -1, 0, -1, 100, Discard.OLD, false);
        LeaderHarness slow = new LeaderHarness(stream(Retention.LIMITS, limits));
        slow.consumer(
                push("p", "deliver").acks(AckPolicy.NONE).rateLimit(8 * 50).build());
        slow.publish("s.a", "s.a", "s.a", "s.a");
        int atOnce = slow.outbox.take().size();

        slow.pass(10 * SECOND);

        assertThat(atOnce).isBetween(1, 2);
        assertThat(slow.outbox.take()).hasSize(4 - atOnce);
    }

    @Test
    void lastPerSubjectBeginsWithTheLastOfEach() {
        stream.publish("s.a", "s.b", "s.a", "s.b", "s.c");
        stream.consumer(pull("c")
                .filter("s.>")
                .from(new Start(DeliverPolicy.LAST_PER_SUBJECT, 0, 0))
                .build());
        assertThat(stream.status("c").numPending()).isEqualTo(3);
        stream.publish("s.a");

        stream.pull("c", "inbox", 9);
        stream.settle();

        assertThat(stream.taken())
                .containsExactly("inbox: s.a#3 x1", "inbox: s.b#4 x1", "inbox: s.c#5 x1", "inbox: s.a#6 x1");
    }

    @Test
    void deliverNewAndByStartSequenceStartAtTheRightMessage() {
        stream.publish("s.a", "s.b", "s.c");
        stream.consumer(pull("new").from(new Start(DeliverPolicy.NEW, 0, 0)).build());
        stream.consumer(pull("two")
                .from(new Start(DeliverPolicy.BY_START_SEQUENCE, 2, 0))
                .build());
        stream.consumer(pull("last").from(new Start(DeliverPolicy.LAST, 0, 0)).build());

        assertThat(stream.status("new").deliveredStreamSequence()).isEqualTo(3);
        assertThat(stream.status("two").numPending()).isEqualTo(2);
        assertThat(stream.status("last").numPending()).isEqualTo(1);
    }

    @Test
    void aDeletedPendingMessageIsTerminated() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b");
        stream.pull("c", "inbox", 2);
        stream.settle();

        stream.operate(new FrameOperation.Delete(1, FrameOperation.Erase.UNLINK));
        stream.pass(40 * SECOND);

        assertThat(stream.advisories).containsExactly("terminated 1 Unacknowledged message was deleted");
        assertThat(stream.status("c").numAckPending()).isEqualTo(1);
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(1);
        assertThat(stream.status("c").lastAckedAtNanos()).isPositive();
    }

    @Test
    void aPurgeMovesTheConsumerWithoutAnAdvisory() {
        stream.consumer(pull("c").build());
        stream.publish("s.a", "s.b", "s.c");
        stream.pull("c", "inbox", 1);
        stream.settle();

        stream.operate(new FrameOperation.Purge("", 0, 0));
        stream.settle();

        assertThat(stream.advisories).isEmpty();
        assertThat(stream.status("c").deliveredStreamSequence()).isEqualTo(3);
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(3);
        assertThat(stream.status("c").floorConsumerSequence()).isEqualTo(1);
        assertThat(stream.status("c").numPending()).isZero();
        stream.taken();
        stream.publish("s.d");
        stream.pull("c", "inbox", 1);
        stream.settle();
        assertThat(stream.taken()).containsExactly("inbox: s.d#4 x1");
    }

    @Test
    void messagesOlderThanMaxAgeAreRemoved() {
        StreamLimits limits = new StreamLimits(-1, -1, -1, 10 * SECOND, -1, -1, Discard.OLD, false);
        LeaderHarness aging = new LeaderHarness(stream(Retention.LIMITS, limits));
        aging.publish("s.a");
        aging.pass(6 * SECOND);
        aging.publish("s.b");

        aging.pass(5 * SECOND);
        assertThat(aging.stored()).containsExactly(2L);
        aging.pass(6 * SECOND);

        assertThat(aging.stored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"100%", "4294967296", "18446744073709551615"})
    void ackSamplingReportsTheAckLatency(String frequency) {
        stream.consumer(pull("c").sampled(frequency).build());
        stream.publish("s.a");
        stream.pull("c", "inbox", 1);
        stream.pass(3 * SECOND);

        stream.ack("c", AckKind.ACK, 1);
        stream.settle();

        assertThat(stream.advisories).containsExactly("acked 1 after " + 3 * SECOND);
    }

    @Test
    void theLongestDurationsDoNotExpireAtOnce() {
        stream.consumer(pull("c").inactiveAfter(Long.MAX_VALUE).build());
        stream.pull("c", "inbox", expiring(1, Long.MAX_VALUE, false));

        stream.pass(8 * SECOND);

        assertThat(stream.taken()).isEmpty();
        assertThat(stream.inactive).isEmpty();
    }

    @Test
    void aRemovedConsumerTellsItsWaitingPulls() {
        stream.consumer(pull("c").build());
        stream.pull("c", "inbox", 1);

        stream.removeConsumer("c");

        assertThat(stream.taken()).containsExactly("inbox: 409 Consumer Deleted");
    }

    @Test
    void anUnusedConsumerIsMarkedInactive() {
        stream.consumer(pull("c").inactiveAfter(5 * SECOND).build());
        stream.pull("c", "inbox", expiring(1, 4 * SECOND, false));
        stream.pass(8 * SECOND);
        assertThat(stream.inactive).isEmpty();

        stream.pass(2 * SECOND);

        assertThat(stream.inactive).containsExactly("c");
    }

    @Test
    void aSlowConsumerReadsTheStoreAndCatchesUp() {
        for (int i = 0; i < 30; i++) {
            stream.publish("s.a", "s.b", "s.c");
        }
        stream.consumer(pull("c").acks(AckPolicy.NONE).filter("s.b").build());

        stream.pull("c", "inbox", 40);
        stream.settle();
        stream.publish("s.b", "s.a", "s.b");

        List<RecordingOutbox.Sent> sent = stream.outbox.take();
        assertThat(sent).hasSize(32);
        assertThat(sent.get(29).token(8)).isEqualTo("0");
        assertThat(sent.get(31).token(6)).isEqualTo("32");
        assertThat(sent.get(30).token(8)).isEqualTo("1");
    }

    /** Far from the end, deliveries report an earlier count. */
    @Test
    void aMessageThatWasRemovedAheadIsNotCountedOnceItIsPassed() {
        stream.consumer(pull("c").build());
        stream.publish(Collections.nCopies(2000, "s.a").toArray(String[]::new));
        stream.operate(new FrameOperation.Delete(3, FrameOperation.Erase.UNLINK));
        stream.settle();
        assertThat(stream.status("c").numPending()).isEqualTo(1999);
        stream.operate(new FrameOperation.Delete(5, FrameOperation.Erase.UNLINK));
        stream.settle();

        stream.pull("c", "inbox", 10);
        stream.settle();

        assertThat(stream.status("c").numPending()).isEqualTo(1988);
    }
}
