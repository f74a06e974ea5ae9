package io.tidemark.stream.leader.delivery;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.PriorityFields;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.RecordingOutbox.Sent;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients can't distinguish messages sent in runs from messages sent one by one. */
final class DeliveryRunTest {
    private static final int STEPS = 150;
    private static final Bytes HEADERS = Bytes.utf8("NATS/1.0\r\nA: b\r\n\r\n");

    static Stream<ConsumerConfig> consumers() {
        return Stream.of(
                        TestConfigs.pull("c"),
                        TestConfigs.pull("c").filter("s.a"),
                        TestConfigs.push("c", "to"),
                        TestConfigs.push("c", "to").flowing(SECOND))
                .map(draft -> draft.acks(AckPolicy.NONE).build());
    }

    @ParameterizedTest
    @MethodSource("consumers")
    void aClientGetsTheSameEitherWay(ConsumerConfig consumer) {
        Story inRuns = new Story(consumer, true);
        Story oneByOne = new Story(consumer, false);

        for (int step = 0; step < STEPS; step++) {
            assertThat(inRuns.step()).as("step %d", step).isEqualTo(oneByOne.step());
        }

        assertThat(inRuns.stream.status("c")).isEqualTo(oneByOne.stream.status("c"));
        assertThat(inRuns.stream.outbox.inRuns).isGreaterThan(inRuns.messages / 2);
    }

    @Test
    void twoClientsStillTakeTurns() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS))
                .consumer(TestConfigs.pull("c").acks(AckPolicy.NONE).build());
        stream.pull("c", "one", 10);
        stream.pull("c", "two", 10);

        stream.publish("s.a", "s.a", "s.a", "s.a");

        assertThat(stream.outbox.take()).extracting(Sent::to).containsExactly("one", "two", "one", "two");
    }

    /** A random but repeatable sequence of publishes, deletes and pulls. */
    private static final class Story {
        private final LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
        private final Random random = new Random(1);
        private final List<String> unanswered = new ArrayList<>();
        private final boolean pulls;
        private long last;
        private int messages;

        Story(ConsumerConfig consumer, boolean takesRuns) {
            stream.outbox.takesRuns = takesRuns;
            pulls = !consumer.isPush();
            for (int block = 0; block < 25; block++) {
                publish();
            }
            stream.consumer(consumer);
        }

        List<Sent> step() {
            switch (random.nextInt(4)) {
                case 0 -> publish();
                case 1 ->
                    stream.operate(new FrameOperation.Delete(1 + random.nextLong(last), FrameOperation.Erase.UNLINK));
                default -> askForMore();
            }
            stream.pass(SECOND / 10);
            List<Sent> sent = stream.outbox.take();
            for (Sent one : sent) {
                messages += one.isStatus() ? 0 : 1;
                if (one.reply().startsWith("$JS.FC")) {
                    unanswered.add(one.reply());
                }
            }
            return sent;
        }

        private void askForMore() {
            if (pulls) {
                int maxBytes = random.nextInt(3) == 0 ? random.nextInt(60_000) : 0;
                stream.pull(
                        "c",
                        "in",
                        new PullSpec(random.nextInt(400), SECOND / 20, false, maxBytes, 0, PriorityFields.NONE, ""));
            } else if (!unanswered.isEmpty()) {
                stream.answer("c", unanswered.remove(0), 0, 0);
            }
        }

        private void publish() {
            MessageBlock.Builder block = new MessageBlock.Builder(256);
            int count = 1 + random.nextInt(300);
            String subject = "s.a";
            for (int i = 0; i < count; i++) {
                if (random.nextInt(40) == 0) {
                    subject = random.nextBoolean() ? "s.a" : "s.b";
                }
                block.add(
                        Bytes.utf8(random.nextInt(2000) == 0 ? "s.ä" : subject),
                        random.nextInt(10) == 0 ? HEADERS : Bytes.EMPTY,
                        Bytes.utf8("x".repeat(random.nextInt(2000) == 0 ? 20_000 : random.nextInt(1000))));
            }
            stream.operate(new FrameOperation.Append(block.build()));
            stream.pass(1);
            last += count;
        }
    }
}
