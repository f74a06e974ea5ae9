package io.tidemark.stream.leader.consumer;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.LeaderHarness.STREAM;
import static io.tidemark.stream.leader.LeaderHarness.pullOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.View;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.Leased;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.RecordingOutbox.Sent;
import io.tidemark.stream.leader.StepDownReason;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.leader.delivery.LeasedConsumer;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests leasing a consumer to a follower. The leader's own store stands in for the follower's replica. */
final class ConsumerLeasesTest {
    private static final int MESSAGES = 20_000;
    private static final int BATCH = 100;

    /** The number of pulls after which a lease is offered. */
    private static final int FIRST_PULLS = 5;

    private static final ConsumerConfig ORDERED =
            TestConfigs.pull("c").ordered().build();

    private LeaderHarness stream = filled(Retention.LIMITS, ORDERED);

    private boolean isOver;

    /** Odd sequences are on {@code s.a}, even ones on {@code s.b}. */
    private static LeaderHarness filled(Retention retention, ConsumerConfig consumer) {
        LeaderHarness filled = new LeaderHarness(TestConfigs.stream(retention)).consumer(consumer);
        String[] subjects = IntStream.range(0, 500)
                .mapToObj(i -> i % 2 == 0 ? "s.a" : "s.b")
                .toArray(String[]::new);
        for (int i = 0; i < MESSAGES / subjects.length; i++) {
            filled.publish(subjects);
        }
        return filled;
    }

    @Test
    void aClientCannotTellWhichNodeServedIt() {
        for (ConsumerConfig config : List.of(
                ORDERED,
                TestConfigs.pull("c").ordered().filter("s.b").headersOnly().build())) {
            LeaderHarness alone = filled(Retention.LIMITS, config);
            alone.pull("c", "inbox", MESSAGES + 1);
            stream = filled(Retention.LIMITS, config);

            serve(acquireLease(), 30);
            stream.pull("c", "inbox", MESSAGES);

            assertThat(stream.outbox.take()).isEqualTo(alone.outbox.take());
            assertThat(stream.status("c")).isEqualTo(alone.status("c"));
        }
    }

    @Test
    void otherPullsWaitDuringALeaseAndDelayTheNextLease() {
        Leased leased = acquireLease();
        stream.outbox.take();

        stream.pull("c", "other", BATCH);
        assertThat(stream.taken()).isEmpty();
        serve(leased, 1);

        assertThat(stream.taken()).hasSize(2 * BATCH).contains("inbox: s.b#600 x1", "other: s.a#601 x1");
        assertThat(isOfferedAfterPulls()).isFalse();
        stream.pass(SECOND);
        assertThat(isOfferedAfterPulls()).isTrue();
    }

    @Test
    void pullsThatPrecedeTheLeaseRequestAreServedFirst() {
        isOfferedAfterPulls();
        List<StreamResponse> answers = new ArrayList<>();

        stream.tell(leader -> {
            leader.pull("c", "inbox", pullOf(3000), stream.nowNanos);
            leader.leases().lease("c", stream.nowNanos, answers::add);
        });

        assertThat(((Leased) answers.get(0)).from()).isEqualTo(FIRST_PULLS * BATCH + 3001);
    }

    @Test
    void aLeaseThatIsNotGivenBackSkipsNothing() {
        Leased leased = acquireLease();
        try (LeasedConsumer lost = reading(leased, stream.group.localView())) {
            lost.serve("inbox", pullOf(BATCH));
            stream.outbox.take();
            stream.pull("c", "other", 1);

            stream.pass(SECOND);
            stream.tell(leader -> leader.leases().takeBack(lost.returnLease(), stream.nowNanos));
            stream.pull("c", "other", 1);
        }

        assertThat(stream.taken()).containsExactly("other: s.a#501 x1", "other: s.b#502 x1");
    }

    @Test
    void aLeaderThatStepsDownRecordsTheLeaseholdersDeliveries() {
        Leased leased = acquireLease();
        AtomicBoolean retired = new AtomicBoolean();
        stream.tell(
                leader -> leader.prepareStepDown(StepDownReason.HAND_OVER, stream.nowNanos, () -> retired.set(true)));
        assertThat(retired).isFalse();

        serve(leased, 2);
        assertThat(retired).isTrue();
        stream.changeLeader();
        stream.settle();
        stream.outbox.take();
        stream.pull("c", "inbox", 1);

        assertThat(stream.taken()).containsExactly("inbox: s.a#701 x1");
    }

    @Test
    void aWaitForLeasesCoversOnlyTheNamedConsumersAndCompletesWhenTheLeaderStops() {
        acquireLease();
        List<String> done = new ArrayList<>();

        for (String name : List.of("c", "another")) {
            stream.tell(leader -> leader.leases().whenBack(name::equals, () -> done.add(name)));
        }
        assertThat(done).containsExactly("another");
        stream.changeLeader();

        assertThat(done).containsExactly("another", "c");
    }

    @Test
    void aResetOverridesTheLeaseholdersPosition() {
        Leased leased = acquireLease();

        stream.operate(new FrameOperation.ResetConsumer("c", 7));
        stream.settle();
        serve(leased, 1);
        stream.outbox.take();
        stream.pull("c", "inbox", 1);

        assertThat(stream.taken()).containsExactly("inbox: s.a#7 x1");
    }

    @Test
    void aReplicaThatHasYetToApplyARemovalServesNothing() {
        View behind = stream.group.localView();
        stream.operate(new FrameOperation.Delete(510, FrameOperation.Erase.UNLINK));
        stream.settle();

        try (LeasedConsumer borrowed = reading(acquireLease(), behind)) {
            borrowed.serve("inbox", pullOf(BATCH));

            assertThat(borrowed.delivered()).isZero();
        }
    }

    @Test
    void servingAPullStopsWhenTheLeaseExpires() {
        try (LeasedConsumer borrowed = reading(acquireLease(), stream.group.localView())) {
            isOver = true;
            borrowed.serve("inbox", pullOf(5000));

            assertThat(borrowed.delivered()).isLessThan(3000);
        }
    }

    @Test
    void thePendingCountStaysCorrectIfMessagesAreRemovedBeforeOrDuringALease() {
        isOfferedAfterPulls();
        stream.operate(new FrameOperation.Delete(MESSAGES, FrameOperation.Erase.UNLINK));
        stream.settle();
        Leased leased = acquireLease();
        assertThat(leased.pending()).isEqualTo(MESSAGES - leased.from());

        try (LeasedConsumer borrowed = reading(leased, stream.group.localView())) {
            stream.operate(new FrameOperation.Delete(leased.from(), FrameOperation.Erase.UNLINK));
            stream.settle();
            assertThat(stream.status("c").numPending()).isEqualTo(leased.pending() - 1);
            borrowed.serve("inbox", pullOf(BATCH));
            stream.tell(leader -> leader.leases().takeBack(borrowed.returnLease(), stream.nowNanos));
        }

        assertThat(stream.status("c").numPending()).isEqualTo(leased.pending() - BATCH);
    }

    @Test
    void complexPullsAreLeftToTheLeader() {
        stream.outbox.away.add("away");
        try (LeasedConsumer borrowed = reading(acquireLease(), stream.group.localView())) {
            borrowed.serve("away", pullOf(BATCH));
            borrowed.serve("inbox", new PullSpec(BATCH, 0, false, 1000, 0, StreamRequest.PriorityFields.NONE, ""));
            borrowed.serve(
                    "inbox", new PullSpec(BATCH, SECOND, false, 0, SECOND, StreamRequest.PriorityFields.NONE, ""));
            assertThat(borrowed.delivered()).isZero();

            IntStream.range(0, MESSAGES / BATCH).forEach(pull -> borrowed.serve("inbox", pullOf(BATCH)));
        }

        List<Sent> sent = stream.outbox.take();
        assertThat(sent.get(sent.size() - 1).streamSequence()).isEqualTo(MESSAGES - LeasedConsumer.LEFT_TO_LEADER);
    }

    @Test
    void onlyOrderedConsumersWithFastClientsAndALargeBacklogAreOffered() {
        for (int i = 0; i < 2 * FIRST_PULLS; i++) {
            stream.pass(SECOND / 10);
            stream.pull("c", "inbox", BATCH);
        }
        assertThat(stream.leader().leases().isOffered("c")).as("slow").isFalse();
        stream.pull("c", "inbox", MESSAGES - 5000);
        assertThat(isOfferedAfterPulls()).as("near the end").isFalse();

        stream = filled(
                Retention.LIMITS,
                TestConfigs.pull("c").acks(ConsumerConfig.AckPolicy.NONE).build());
        assertThat(isOfferedAfterPulls()).as("durable").isFalse();
        stream = filled(Retention.INTEREST, ORDERED);
        assertThat(isOfferedAfterPulls()).as("delivering removes").isFalse();
    }

    private boolean isOfferedAfterPulls() {
        for (int i = 0; i < FIRST_PULLS; i++) {
            stream.pull("c", "inbox", BATCH);
        }
        return stream.leader().leases().isOffered("c");
    }

    private Leased acquireLease() {
        assertThat(isOfferedAfterPulls()).isTrue();
        List<StreamResponse> answers = new ArrayList<>();
        stream.tell(leader -> leader.leases().lease("c", stream.nowNanos, answers::add));
        return (Leased) answers.get(0);
    }

    private LeasedConsumer reading(Leased leased, View view) {
        LeasedConsumer borrowed = new LeasedConsumer(STREAM, leased, stream.outbox, () -> isOver);
        borrowed.readFrom(view);
        return borrowed;
    }

    /** Serves this many pulls and returns the lease. */
    private void serve(Leased leased, int pulls) {
        try (LeasedConsumer borrowed = reading(leased, stream.group.localView())) {
            for (int i = 0; i < pulls; i++) {
                borrowed.serve("inbox", pullOf(BATCH));
            }
            assertThat(borrowed.delivered()).isEqualTo((long) pulls * BATCH);
            stream.tell(leader -> leader.leases().takeBack(borrowed.returnLease(), stream.nowNanos));
        }
    }
}
