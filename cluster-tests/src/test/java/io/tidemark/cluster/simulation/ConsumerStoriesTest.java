package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Scenarios that break a system in which consumer state has two owners, or in which leaders rely on what they didn't
 * observe.
 */
final class ConsumerStoriesTest {
    private static final String INBOX = "in.1";
    private static final int LARGE_MESSAGES = 9;
    private static final int LARGE_BYTES = 400_000;

    private final ScriptedStream stream = new ScriptedStream(SimulatedConfigs.stream("S", 3));

    /** All nodes lose power, and the stream elects its leader from an image without the consumer. */
    @Test
    void anImageThatLagsDoesNotRemoveAConsumerWithItsAcks() {
        DesiredStream before = stream.wanted();
        stream.want(SimulatedConfigs.durable("c"));
        stream.publish("m");
        receiveAndAck();
        stream.nodes().forEach(SimulatedNode::crash);
        DesiredStream now = stream.wanted();
        stream.wants(before);
        stream.nodes().forEach(SimulatedNode::boot);
        stream.leader();
        stream.script.pass(5 * SECOND);

        assertThat(floor()).isEqualTo(1);

        stream.tell(now);
        stream.script.pass(5 * SECOND);
        assertThat(floor()).isEqualTo(1);
    }

    /** A leader pauses for a long time while another serves the consumer; when it resumes, it removes no consumer. */
    @Test
    void aResumedLeaderDoesNotTakeItsPauseForInactivity() {
        stream.want(SimulatedConfigs.inactiveAfter("c", 5 * SECOND));
        SimulatedNode paused = stream.leader().node();
        paused.pause(10 * SECOND);
        for (int second = 0; second < 14; second++) {
            stream.ask(stream.leader().node(), pull());
            stream.script.pass(SECOND);
        }

        assertThat(consumer()).isNotNull();
        assertThat(stream.removed()).isEmpty();
    }

    /** A leader pauses for so long that another redelivers the messages it had prefetched, and confirms their acks. */
    @Test
    void aResumedLeaderDeliversNothingThatItHadPrefetched() {
        stream.want(SimulatedConfigs.durable("c"));
        for (int i = 0; i < 8; i++) {
            stream.publish("m" + i);
        }
        stream.outbox.listen(INBOX);
        for (int pulled = 1; pulled <= 3; pulled++) {
            int expected = pulled;
            stream.ask(stream.leader().node(), pull());
            stream.script.until("it is delivered", () -> delivered().size() == expected);
        }
        stream.script.until(
                "the next one is prepared",
                () -> Objects.requireNonNull(consumer()).position().deliveredStream() > 3);
        SimulatedNode paused = stream.leader().node();
        paused.pause(15 * SECOND);
        stream.isolate(paused);
        stream.script.until("another leads", () -> stream.leader().node() != paused);
        for (int i = 0; i < 8; i++) {
            stream.ask(stream.leader().node(), pull());
            stream.script.pass(SECOND);
        }
        assertThat(delivered()).contains(4L);
        ack(4, INBOX);
        stream.script.until(
                "the ack is confirmed",
                () -> stream.outbox.sent().stream()
                        .anyMatch(
                                sent -> sent.reply().isEmpty() && sent.headers().isEmpty()));

        int before = stream.outbox.delivered().size();
        stream.ask(paused, pull());
        stream.script.pass(8 * SECOND);

        assertThat(stream.outbox.delivered()).hasSize(before);
    }

    /** An inactive consumer is removed through the meta group, whichever node leads. */
    @Test
    void anInactiveConsumerIsRemovedByTheNextLeaderToo() {
        stream.want(SimulatedConfigs.inactiveAfter("c", 5 * SECOND));
        stream.script.pass(4 * SECOND);
        stream.leader().node().crash();

        stream.script.until("it is removed", () -> consumer() == null);

        assertThat(stream.removed()).containsExactly("c");
    }

    /**
     * A push consumer is blocked by flow control when its leader dies: the next leader repeats the request, and nothing
     * is skipped.
     */
    @Test
    void aPushBlockedByFlowControlContinuesUnderTheNextLeader() {
        stream.outbox.listen("push");
        stream.want(SimulatedConfigs.pushed("c", "push"));
        for (int i = 0; i < LARGE_MESSAGES; i++) {
            stream.publish(Integer.toString(i).repeat(LARGE_BYTES));
        }
        stream.script.pass(5 * SECOND);
        assertThat(delivered()).isNotEmpty().hasSizeLessThan(LARGE_MESSAGES);
        stream.leader().node().crash();
        stream.leader();

        stream.script.until("all are delivered", () -> {
            stream.outbox
                    .flowControlRequest()
                    .ifPresent(request -> stream.ask(
                            stream.leader().node(),
                            new StreamRequest.FlowControl(StreamReplica.STREAM, "c", request, 0, 0)));
            return delivered().size() == LARGE_MESSAGES;
        });
        assertThat(stream.outbox.sent()).anyMatch(sent -> sent.headers().contains("Idle Heartbeat"));
    }

    /** The stream sequences of the delivered messages. */
    private Set<Long> delivered() {
        return stream.outbox.delivered().stream()
                .map(sent -> DeliveredAs.parse(sent.reply()).streamSequence())
                .collect(Collectors.toSet());
    }

    private void receiveAndAck() {
        stream.outbox.listen(INBOX);
        stream.ask(stream.leader().node(), pull());
        stream.script.until("it is delivered", () -> !stream.outbox.delivered().isEmpty());
        ack(1, "");
        stream.script.until("it is acked", () -> floor() == 1);
        stream.settle();
    }

    private void ack(long sequence, String confirmTo) {
        Ack ack = new Ack(Ack.AckKind.ACK, sequence, sequence, 1, -1, "", confirmTo, null);
        stream.ask(stream.leader().node(), new StreamRequest.Acks(StreamReplica.STREAM, "c", List.of(ack)));
    }

    private static StreamRequest pull() {
        PullSpec spec = new PullSpec(1, 500 * Timeline.MILLISECOND, false, 0, 0, StreamRequest.PriorityFields.NONE, "");
        return new StreamRequest.Pull(StreamReplica.STREAM, "c", INBOX, spec);
    }

    private long floor() {
        return Objects.requireNonNull(consumer()).position().floorStream();
    }

    private @Nullable ConsumerSnapshot consumer() {
        return new ConsumerReader(stream.leader().store(), StreamReplica.STREAM).find("c");
    }
}
