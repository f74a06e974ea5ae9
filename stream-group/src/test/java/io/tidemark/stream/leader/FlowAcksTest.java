package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamRequest.FlowControl;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a push consumer whose client acks by responding to flow control requests. */
final class FlowAcksTest {
    private static LeaderHarness stream(Retention retention, int maxAckPending, String... filter) {
        return new LeaderHarness(TestConfigs.stream(retention))
                .consumer(TestConfigs.push("p", "to")
                        .acks(AckPolicy.FLOW_CONTROL)
                        .flowing(SECOND)
                        .maxAckPending(maxAckPending)
                        .filter(filter)
                        .build());
    }

    /** The flow control request among the sent messages. */
    private static String asked(LeaderHarness stream) {
        List<String> asked = stream.outbox.take().stream()
                .filter(sent -> sent.headers().contains("FlowControl Request"))
                .map(RecordingOutbox.Sent::reply)
                .toList();
        assertThat(asked).hasSize(1);
        return asked.get(0);
    }

    @Test
    void aResponseAcksUpToTheReportedPosition() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.publish("s.a", "s.a", "s.a");
        stream.pass(SECOND);

        stream.answer("p", asked(stream), 2, 2);
        ConsumerStatus status = stream.status("p");

        assertThat(status.floorStreamSequence()).isEqualTo(2);
        assertThat(status.floorConsumerSequence()).isEqualTo(2);
        assertThat(status.numAckPending()).isEqualTo(1);
    }

    @Test
    void theAckFloorHasATimestampBeforeItIsRecorded() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.publish("s.a");
        stream.pass(SECOND);

        stream.leader().flowControl(new FlowControl(LeaderHarness.STREAM, "p", asked(stream), 1, 1), SECOND);

        ConsumerStatus status = stream.status("p");
        assertThat(status.floorStreamSequence()).isEqualTo(1);
        assertThat(status.lastAckedAtNanos()).isPositive();
    }

    @Test
    void aResponseWithoutAPositionAcksNothing() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.publish("s.a");
        stream.pass(SECOND);

        stream.answer("p", asked(stream), 0, 0);

        assertThat(stream.status("p").numAckPending()).isEqualTo(1);
    }

    @Test
    void noMoreThanMaxAckPendingIsSent() {
        LeaderHarness stream = stream(Retention.LIMITS, 2);
        stream.publish("s.a", "s.a", "s.a", "s.a", "s.a");

        assertThat(stream.status("p").deliveredStreamSequence()).isEqualTo(2);
        stream.answer("p", asked(stream), 2, 2);
        assertThat(stream.status("p").deliveredStreamSequence()).isEqualTo(4);
        stream.answer("p", asked(stream), 4, 4);
        assertThat(stream.status("p").deliveredStreamSequence()).isEqualTo(5);
    }

    @Test
    void heartbeatsRepeatTheRequestIfTheResponseWasLost() {
        LeaderHarness stream = stream(Retention.LIMITS, 2);
        stream.publish("s.a", "s.a", "s.a");
        String lost = asked(stream);

        stream.pass(SECOND);

        assertThat(stream.outbox.take())
                .singleElement()
                .satisfies(beat -> assertThat(beat.headers()).contains("\r\nNats-Consumer-Stalled: " + lost + "\r\n"));
        stream.answer("p", lost, 2, 2);
        assertThat(stream.status("p").deliveredStreamSequence()).isEqualTo(3);
        stream.pass(SECOND);
        assertThat(stream.outbox.take()).noneMatch(beat -> beat.headers().contains(lost));
    }

    @Test
    void aWorkQueueRemovesOnlyThisConsumersAckedMessages() {
        LeaderHarness stream = stream(Retention.WORK_QUEUE, 100, "s.a");
        stream.publish("s.a", "s.b", "s.a", "s.b", "s.a");
        stream.pass(SECOND);

        stream.answer("p", asked(stream), 3, 2);
        stream.pass(3 * SECOND);

        assertThat(stream.stored()).containsExactly(2L, 4L, 5L);
    }

    @Test
    void aRestoredConsumerContinuesItsSequence() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.group.propose(new StreamEntry(LeaderHarness.STREAM, new StreamCommand.ResetConsumer("p", 2, 7)));
        stream.settle();

        stream.publish("s.a", "s.a", "s.a");
        stream.pass(2 * SECOND);

        ConsumerStatus status = stream.status("p");
        assertThat(status.deliveredConsumerSequence()).isEqualTo(9);
        assertThat(status.floorConsumerSequence()).isEqualTo(7);
        assertThat(status.numAckPending()).isEqualTo(2);
        stream.changeLeader();
        stream.settle();
        assertThat(stream.status("p").deliveredConsumerSequence()).isEqualTo(9);
    }

    @Test
    void aResponseFromBeforeAResetAcksNothing() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.publish("s.a", "s.a", "s.a", "s.a", "s.a", "s.a");
        stream.pass(SECOND);

        stream.operate(new FrameOperation.ResetConsumer("p", 4)); // in the log before the response
        stream.leader().flowControl(new FlowControl(LeaderHarness.STREAM, "p", asked(stream), 5, 5), stream.nowNanos);
        stream.run();
        stream.group.applyNext(1);
        stream.pass(2 * SECOND);

        ConsumerStatus status = stream.status("p");
        assertThat(status.deliveredConsumerSequence()).isEqualTo(3);
        assertThat(status.floorStreamSequence()).isEqualTo(3);
    }

    @Test
    void theNextLeaderKnowsTheAckFloor() {
        LeaderHarness stream = stream(Retention.LIMITS, 100);
        stream.publish("s.a", "s.a", "s.a");
        stream.pass(SECOND);
        stream.answer("p", asked(stream), 2, 2);
        stream.pass(3 * SECOND);

        stream.changeLeader();
        stream.settle();

        assertThat(stream.status("p").floorStreamSequence()).isEqualTo(2);
        assertThat(stream.status("p").numAckPending()).isEqualTo(1);
    }
}
