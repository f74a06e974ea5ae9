package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply.FrameOutcome.Purged;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import io.tidemark.stream.state.read.StreamReader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A removal that takes several commands hides its messages with the first one, and is finished even if its requester
 * disappears.
 */
final class RemovalInStepsTest {
    private final StreamHarness stream = new StreamHarness(10);

    @Test
    void aPurgeOfASubjectIsHiddenByItsFirstStepAndCountsAll() {
        Purged first = beginPurge();
        stream.free();

        StreamReader reader = forClients();
        assertThat(stream.visible()).containsExactly(1L);
        assertThat(reader.find(100)).isNull();
        assertThat(reader.last(SubjectFilter.of("c"))).isNull();
        assertThat(Objects.requireNonNull(reader.last(SubjectFilter.ALL)).sequence())
                .isEqualTo(1);
        assertThat(reader.lastOfEach(SubjectFilter.ALL, 100, 10)).containsExactly(1L);
        assertThat(first.count() + stream.purge(Objects.requireNonNull(first.rest())))
                .isEqualTo(99);
        assertThat(stream.reader().needsFreeing()).isFalse();
    }

    @Test
    void theStreamFinishesAPurgeWhoseRequesterIsGone() {
        beginPurge();
        stream.publish(1, i -> "c");
        stream.reopen();
        stream.timeNanos += PurgeRequests.TIMEOUT_NANOS;

        stream.free();

        assertThat(stream.visible()).containsExactly(1L, 101L);
        assertThat(stream.reader().state().messages()).isEqualTo(2);
        assertThat(stream.reader().needsFreeing()).isFalse();
    }

    @Test
    void aKeyThatIsBeingPurgedCanBeCreatedAgain() {
        beginPurge();
        Bytes headers = Bytes.utf8("NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: 0\r\n\r\n");

        stream.append(new MessageBlock.Builder(64)
                .add(Bytes.utf8("c"), headers, Bytes.EMPTY)
                .build());

        assertThat(stream.visible()).containsExactly(1L, 101L);
    }

    @Test
    void aGetReadsNoRowsOfFinishedRemovals() {
        stream.purge(Objects.requireNonNull(beginPurge().rest()));

        assertThat(forClients().find(1)).isNotNull();

        assertThat(stream.rows.take()).as("totals, the block's info, the block").isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 600, 999, 1000, 1500})
    void aPurgeOfManySubjectsFindsTheMessagesToKeepIncrementally(int keep) {
        stream.configure();
        for (int block = 0; block < 100; block++) {
            String prefix = "a." + block + ".";
            stream.publish(20, i -> i % 2 == 0 ? "b" : prefix + i);
        }

        for (Purge next = Purge.inSteps("a.>", 0, keep); next != null; ) {
            next = ((Purged) stream.frame(next)).rest();
            assertThat(stream.rows.take()).isLessThan(250);
        }

        assertThat(stream.visible())
                .isEqualTo(LongStream.rangeClosed(1, 2000)
                        .filter(sequence -> sequence % 2 == 1 || sequence > 2000 - 2L * keep)
                        .boxed()
                        .toList());
    }

    @Test
    void limitsHoldAgainOnceASecondChangeHasFinishedTheFirst() {
        stream.configure();
        stream.publish(20, i -> "b");
        stream.configure("max_msgs_per_subject=5");

        stream.configure("max_msgs_per_subject=4", "max_msgs=3");

        assertThat(stream.reader().state().messages()).isEqualTo(3);
    }

    @Test
    void jobsThatNoWorkerGotOutliveASourcingConsumer() {
        stream.configure("retention=workqueue");
        stream.apply(stream.nextConsumer(copy("lagging")));
        stream.publish(100, i -> "b");
        stream.apply(stream.nextConsumer(Configs.startingAt(copy("late"), ConsumerConfig.DeliverPolicy.NEW)));

        stream.apply(stream.nextRemoval("lagging"));
        stream.free();

        assertThat(stream.visible()).hasSize(100);
    }

    @Test
    void jobsBelowAWorkerWithAWiderFilterOutliveASourcingConsumer() {
        stream.configure("retention=workqueue");
        stream.apply(stream.nextConsumer(Configs.consumer("worker", List.of("b"))));
        stream.apply(stream.nextConsumer(copy("copy")));
        stream.publish(2, i -> i == 0 ? "c" : "b");
        progress(List.of(), List.of(new Delivery(2, 1, 1)));
        stream.apply(stream.nextConsumer(Configs.consumer("worker", List.of("b", "c"))));

        stream.apply(stream.nextRemoval("copy"));
        stream.free();

        assertThat(stream.visible()).containsExactly(1L, 2L);
    }

    private static ConsumerConfig copy(String name) {
        return Configs.withAcks(Configs.consumer(name, List.of()), ConsumerConfig.AckPolicy.FLOW_CONTROL, -1)
                .withMetadata(Map.of("_nats.mirror.stream", name));
    }

    private void progress(List<Settlement> settlements, List<Delivery> deliveries) {
        stream.apply(
                new StreamCommand.RecordProgress(List.of(new ConsumerProgress("worker", settlements, deliveries))));
    }

    private Purged beginPurge() {
        stream.configure();
        stream.publish(100, i -> i == 0 ? "b" : "c");
        return (Purged) stream.frame(Purge.inSteps("c", 0, 0));
    }

    private StreamReader forClients() {
        return StreamReader.forClients(stream.counted(), StreamHarness.STREAM, ReadBlocks.NONE, false);
    }
}
