package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.View;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A message that a consumer gives up on arrives exactly once in the dead-letter stream named in the consumer's
 * metadata.
 */
final class DeadLetterTest {
    private LeaderHarness dead = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
    private final List<StreamCommand> sent = new ArrayList<>();
    /** The fate of a command sent to the other stream, or of its reply. */
    private Fate fate = Fate.ARRIVES;

    private enum Fate {
        ARRIVES,
        IS_LOST,
        ANSWER_IS_LOST
    }

    private LeaderHarness source(Retention retention) {
        LeaderHarness source = new LeaderHarness(TestConfigs.stream(retention));
        source.others = (account, name, command, then) -> {
            assertThat(name).isEqualTo("DEAD");
            sent.add(command);
            if (fate != Fate.IS_LOST) {
                dead.group
                        .propose(new StreamEntry(LeaderHarness.STREAM, command))
                        .whenComplete((reply, failure) -> {
                            if (fate == Fate.ARRIVES) {
                                then.accept(reply, failure);
                            }
                        });
                dead.settle();
            }
            if (fate != Fate.ARRIVES) {
                then.accept(null, new IllegalStateException("the link broke"));
            }
        };
        return source;
    }

    private static TestConfigs.Draft worker() {
        return TestConfigs.pull("worker").asking("tidemark.dead-letters", "DEAD");
    }

    private List<String> received() {
        List<String> received = new ArrayList<>();
        try (View view = dead.group.localView();
                MessageCursor messages = new StreamReader(view, LeaderHarness.STREAM).scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                StoredMessage message = messages.message();
                received.add(message.subject() + " " + message.payload().utf8() + " from "
                        + header(message, "Stream") + "/" + header(message, "Consumer") + "#"
                        + header(message, "Sequence") + " x" + header(message, "Deliveries") + ": "
                        + header(message, "Reason"));
            }
        }
        return received;
    }

    private static String header(StoredMessage message, String name) {
        return String.valueOf(HeaderBlock.value(message.headers(), "Dead-Letter-" + name));
    }

    @ParameterizedTest
    @EnumSource(Retention.class)
    void aMessageThatReachedMaxDeliverArrivesWithItsHistory(Retention retention) {
        LeaderHarness source = source(retention).consumer(worker().maxDeliver(2).build());
        source.publish("s.a", "s.b");

        source.pull("worker", "in", 2);
        source.settle();
        source.ack("worker", AckKind.ACK, 2);
        source.pass(31 * SECOND);
        source.pull("worker", "in", 1);
        source.pass(31 * SECOND);

        assertThat(received()).containsExactly("s.a s.a from S/worker#1 x2: max deliveries");
        assertThat(source.status("worker").numAckPending()).isZero();
        assertThat(source.stored()).isEqualTo(retention == Retention.LIMITS ? List.of(1L, 2L) : List.of());
    }

    @Test
    void aTerminatedMessageArrivesWithTheReason() {
        LeaderHarness source = source(Retention.LIMITS).consumer(worker().build());
        source.publish("s.a");
        source.pull("worker", "in", 1);
        source.settle();

        source.terminate("worker", 1, "can't read it");

        assertThat(received()).containsExactly("s.a s.a from S/worker#1 x1: terminated: can't read it");
    }

    @Test
    void aDeadLetterArrivesOnceHoweverOftenItIsSent() {
        LeaderHarness source = source(Retention.WORK_QUEUE).consumer(worker().build());
        source.publish("s.a", "s.b", "s.c");
        source.pull("worker", "in", 3);
        source.settle();

        fate = Fate.ANSWER_IS_LOST;
        source.terminate("worker", 1, "");
        source.terminate("worker", 2, "");
        source.changeLeader();
        source.settle();
        source.terminate("worker", 3, "");
        assertThat(sent).hasSizeGreaterThan(1);

        fate = Fate.ARRIVES;
        source.pass(20 * SECOND);

        assertThat(received())
                .containsExactly(
                        "s.a s.a from S/worker#1 x1: terminated",
                        "s.b s.b from S/worker#2 x1: terminated",
                        "s.c s.c from S/worker#3 x1: terminated");
    }

    @Test
    void aDeadLetterWaitsForRoomInAFullStream() {
        dead = new LeaderHarness(
                TestConfigs.stream(Retention.LIMITS, new StreamLimits(-1, 2, -1, 0, -1, -1, Discard.NEW, false)));
        LeaderHarness source = source(Retention.LIMITS).consumer(worker().build());
        source.publish("s.a", "s.b", "s.c");
        source.pull("worker", "in", 3);
        source.settle();

        fate = Fate.IS_LOST;
        List.of(1L, 2L, 3L).forEach(sequence -> source.terminate("worker", sequence, ""));
        fate = Fate.ARRIVES;
        source.pass(60 * SECOND);
        assertThat(received()).hasSize(2);

        dead.operate(new FrameOperation.Purge("s.a", 0, 0));
        dead.settle();
        source.pass(20 * SECOND);
        assertThat(received())
                .containsExactly("s.b s.b from S/worker#2 x1: terminated", "s.c s.c from S/worker#3 x1: terminated");
    }

    @Test
    void aRejectedDeadLetterDoesNotBlockOthers() {
        StreamLimits onePerSubject = new StreamLimits(-1, -1, -1, 0, 1, -1, Discard.NEW, true);
        dead = new LeaderHarness(TestConfigs.stream(Retention.LIMITS, onePerSubject));
        LeaderHarness source = source(Retention.WORK_QUEUE).consumer(worker().build());
        source.publish("s.a", "s.a", "s.a", "s.b");
        source.pull("worker", "in", 4);
        source.settle();

        List.of(1L, 2L, 3L, 4L).forEach(sequence -> source.terminate("worker", sequence, ""));
        source.pass(SECOND);
        assertThat(received())
                .containsExactly("s.a s.a from S/worker#1 x1: terminated", "s.b s.b from S/worker#4 x1: terminated");
        int before = sent.size();
        source.pass(100 * SECOND);
        assertThat(sent).as("they are tried again, and not too often").hasSizeBetween(before + 10, before + 400);

        dead.configure(TestConfigs.stream(Retention.LIMITS));
        source.changeLeader();
        source.pass(11 * SECOND);
        assertThat(received()).hasSize(4).doesNotHaveDuplicates();
    }

    @Test
    void aDeadLetterWaitsForAnUnavailableStreamEvenIfTheMessageIsRemoved() {
        LeaderHarness source = source(Retention.WORK_QUEUE).consumer(worker().build());
        source.publish("s.a");
        source.pull("worker", "in", 1);
        source.settle();

        fate = Fate.IS_LOST;
        source.terminate("worker", 1, "");
        source.pass(100 * SECOND);
        assertThat(source.stored()).isEmpty();
        assertThat(received()).isEmpty();

        fate = Fate.ARRIVES;
        source.pass(11 * SECOND);
        assertThat(received()).hasSize(1);
        int before = sent.size();
        source.changeLeader();
        source.pass(20 * SECOND);
        assertThat(sent).as("nothing is left to send").hasSize(before);
    }

    @Test
    void manyConsumersRecordOnlyAFewDeadLettersPerEntry() {
        LeaderHarness source = source(Retention.LIMITS);
        source.publish("s.a");
        for (int i = 0; i < 40; i++) {
            source.consumer(TestConfigs.pull("w" + i)
                    .asking("tidemark.dead-letters", "DEAD")
                    .maxDeliver(1)
                    .build());
            source.pull("w" + i, "in" + i, 1);
        }
        source.settle();

        source.nowNanos += 31 * SECOND;
        source.run();
        assertThat(source.group.pending()).isEqualTo(3);
        source.pass(SECOND);
        assertThat(received()).hasSize(40);
    }
}
