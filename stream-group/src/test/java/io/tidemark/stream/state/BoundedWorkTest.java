package io.tidemark.stream.state;

import static io.tidemark.stream.state.StreamHarness.nextSequence;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.RemovalRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The number of rows that a command touches doesn't grow with the stream's history. */
final class BoundedWorkTest {
    private static final int ROUNDS = 3000;
    private static final int MANY = 80_000;
    private static final int BLOCK = 1000;
    private static final int MOST_ROWS = 12_000;

    private final StreamHarness stream = new StreamHarness();

    static Stream<Arguments> removals() {
        IntFunction<String> same = i -> "b";
        IntFunction<String> oneStays = i -> i == 0 ? "a.stays" : "b";
        IntFunction<String> halfAreHot = i -> i % 2 == 0 ? "b" : "a." + i / 2 % 50;
        return Stream.of(
                Arguments.of("last value", "max_msgs_per_subject=1", same),
                Arguments.of("last values, an old one first", "max_msgs_per_subject=1", oneStays),
                Arguments.of("last values of a bucket", "max_msgs_per_subject=1", halfAreHot),
                Arguments.of("history", "max_msgs_per_subject=5", oneStays),
                Arguments.of("history of a bucket", "max_msgs_per_subject=5", halfAreHot),
                Arguments.of("ring", "max_msgs=10", same),
                Arguments.of("ring of bytes", "max_bytes=500", same));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("removals")
    void aPublishThatRemovesHasConstantCost(String name, String option, IntFunction<String> subjectOf) {
        configure(option).accept(this);
        long early = 0;
        long late = 0;
        for (int i = 0; i < ROUNDS; i++) {
            publish(subjectOf.apply(i), "");
            if (i >= 600 && i < 700) {
                early += stream.rows.take();
            } else if (i >= ROUNDS - 100) {
                late += stream.rows.take();
            }
        }
        assertThat(late).isLessThanOrEqualTo(early);
    }

    /** Models jobs that are acked after some that are never finished: {@code atOnce} at a time, newest first. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50})
    void removingTheLastOfASubjectDoesNotWalkOverThoseRemovedBefore(int atOnce) {
        configure("").accept(this);
        stream.publish(3, i -> "b");
        long early = 0;
        long late = 0;
        for (int i = 0; i < ROUNDS; i += atOnce) {
            for (int j = 0; j < atOnce; j++) {
                publish("b", "");
            }
            long last = stream.reader().lastSequence();
            stream.rows.take();
            for (int j = 0; j < atOnce; j++) {
                stream.frame(new FrameOperation.Delete(last - j, FrameOperation.Erase.UNLINK));
            }
            early += i >= 600 && i < 750 ? stream.rows.take() : 0;
            late += i >= ROUNDS - 150 ? stream.rows.take() : 0;
            assertThat(stream.reader().lastSequence(SubjectFilter.of("b"), Long.MAX_VALUE))
                    .isEqualTo(3);
        }

        assertThat(late).isPositive().isLessThanOrEqualTo(early);
    }

    @Test
    void aWildcardAmongManySubjectsIsReadAndCountedWithoutAWalkOverThem() {
        configure("").accept(this);
        for (int i = 0; i < MANY; i += BLOCK) {
            MessageBlock.Builder block = new MessageBlock.Builder(BLOCK * 30);
            for (int j = i; j < i + BLOCK; j++) {
                block.add(Bytes.utf8("a.%d.%06d".formatted(j % 2, j)), Bytes.EMPTY, Bytes.utf8("x"));
            }
            stream.append(block.build());
        }
        StreamReader reader = new StreamReader(stream.counted(), StreamHarness.STREAM);
        SubjectFilter odd = SubjectFilter.of("a.1.*");
        stream.rows.take();

        assertThat(nextSequence(reader, odd, MANY - 1)).isEqualTo(MANY);
        assertThat(nextSequence(reader, odd, MANY + 1)).isZero();
        assertThat(nextSequence(reader, odd, MANY / 2 + 1)).isEqualTo(MANY / 2 + 2);
        assertThat(nextSequence(reader, SubjectFilter.of("a.*.none"), MANY - 2000))
                .isZero();
        assertThat(reader.count(odd, MANY - 1999)).isEqualTo(1000);

        assertThat(stream.rows.take()).isBetween(1L, 1000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 300})
    void aWildcardThatBeginsInABurstDoesNotReadAllUpToItsNextMessage(int inNextBurst) {
        configure("").accept(this);
        stream.publish(300, i -> "a.1.first" + i);
        for (int i = 0; i < ROUNDS; i++) {
            publish("b", "");
        }
        stream.publish(inNextBurst, i -> "a.1.next" + i);
        publish("a.2.other", "");
        List<Long> found = new ArrayList<>();
        stream.rows.take();

        try (MessageCursor messages =
                new StreamReader(stream.counted(), StreamHarness.STREAM).scan(SubjectFilter.of("a.1.*"), 291)) {
            while (messages.next()) {
                found.add(messages.message().sequence());
            }
        }

        LongStream next = LongStream.rangeClosed(1, inNextBurst).map(i -> 300 + ROUNDS + i);
        assertThat(found)
                .isEqualTo(LongStream.concat(LongStream.rangeClosed(291, 300), next)
                        .boxed()
                        .toList());
        assertThat(stream.rows.take()).isLessThan(ROUNDS);
    }

    @Test
    void messageIdsAreForgottenWithoutAWalkOverThoseForgottenBefore() {
        configure("duplicate_window=10").accept(this);
        long early = 0;
        long late = 0;
        for (int i = 0; i < ROUNDS; i++) {
            stream.timeNanos += StreamHarness.SECOND / 10;
            publish("b", "NATS/1.0\r\nNats-Msg-Id: " + i + "\r\n\r\n");
            long rows = stream.rows.take();
            // The most expensive publish of each interval: one in a few dozen reads ahead for the others.
            if (i >= 200 && i < 300) {
                early = Math.max(early, rows);
            } else if (i >= ROUNDS - 100) {
                late = Math.max(late, rows);
            }
        }
        assertThat(late).isLessThanOrEqualTo(early);
    }

    /** Each command's action on {@code MANY} messages, and how many messages it leaves. */
    static Stream<Arguments> commands() {
        return Stream.of(
                Arguments.of("purge", "", purge("", 0, 0), 0),
                Arguments.of("purge but for a few", "", purge("", 0, 10), 10),
                Arguments.of("purge but for many", "", purge("", 0, MANY / 2), MANY / 2),
                Arguments.of("purge up to the end", "", purge("", MANY, 0), 1),
                Arguments.of("purge up to the middle", "", purge("", MANY / 2 + 1, 0), MANY / 2),
                Arguments.of("purge a subject", "", purge("a.0", 0, 0), MANY / 2),
                Arguments.of("purge a subject but for some", "", purge("a.0", 0, 15_000), MANY / 2 + 15_000),
                Arguments.of("purge a subject up to the middle", "", purge("a.0", MANY / 2 + 1, 0), MANY * 3 / 4),
                Arguments.of("purge subjects", "", purge("a.*", 0, 0), 0),
                Arguments.of("purge some subjects but for one", "", purge("a.0.>", 0, 1), MANY),
                Arguments.of("roll up", "allow_rollup_hdrs=true", rollUp("b", "all"), 1),
                Arguments.of("roll up a subject", "allow_rollup_hdrs=true", rollUp("a.0", "sub"), MANY / 2 + 1),
                Arguments.of("roll up subjects", "allow_rollup_hdrs=true", rollUp("a.*", "sub"), 1),
                Arguments.of("lower the limit per subject", "", configure("max_msgs_per_subject=3"), 6),
                Arguments.of("lower the limit", "", configure("max_msgs=70"), 70),
                Arguments.of("lower the limit of bytes", "", configure("max_bytes=340"), 10),
                Arguments.of("lose interest", "retention=interest", call(BoundedWorkTest::loseInterest), MANY / 2));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("commands")
    void noCommandDoesAllOfItsWorkAtOnce(String name, String option, Consumer<BoundedWorkTest> command, int left) {
        configure(option).accept(this);
        stream.apply(stream.nextConsumer(Configs.consumer("all", List.of())));
        stream.apply(stream.nextConsumer(Configs.consumer("some", List.of("a.1"))));
        fill();
        command.accept(this);
        assertThat(stream.visible().size()).as("readable at once").isEqualTo(left);
        boundedSteps();

        StreamState state = stream.reader().state();
        assertThat(state.messages()).isEqualTo(left);
        assertThat(state.subjectCount())
                .isEqualTo(stream.reader()
                        .subjectCounts(SubjectFilter.ALL, 0, Integer.MAX_VALUE)
                        .counts()
                        .size());
        assertThat(state.messages())
                .isEqualTo(
                        stream
                                .reader()
                                .subjectCounts(SubjectFilter.ALL, 0, Integer.MAX_VALUE)
                                .counts()
                                .values()
                                .stream()
                                .mapToLong(count -> count)
                                .sum());
        assertThat(RemovalRows.isLeft(stream.store, StreamHarness.STREAM)).isFalse();
    }

    @Test
    void theOldestOfManySubjectsAreRemovedInOneCommandAndLeaveNoRows() {
        configure("").accept(this);
        fill(BLOCK);

        FrameOutcome outcome = stream.frame(Purge.inSteps("", MANY / 2 + 1, 0));

        assertThat(outcome).isEqualTo(new FrameOutcome.Purged(MANY / 2));
        assertThat(stream.rows.take()).isLessThan(4 * MANY / BLOCK);
        assertThat(stream.reader().count(SubjectFilter.of("a.7"), 1)).isEqualTo(MANY / 2 / BLOCK);
        stream.free();
        assertThat(stream.dump()
                        .lines()
                        .filter(row -> row.startsWith("subject_blocks"))
                        .count())
                .isEqualTo(MANY / 2);
    }

    @Test
    void aPurgeIntoTheMiddleOfABlockRecountsNoSubject() {
        configure("").accept(this);
        fill(BLOCK);

        FrameOutcome outcome = stream.frame(Purge.inSteps("", MANY / 2, 0));

        assertThat(outcome).isEqualTo(new FrameOutcome.Purged(MANY / 2 - 1));
        assertBounded();
    }

    @Test
    void aFilteredConsumerWithoutAcksReleasesAllMessagesItHasRead() {
        configure("retention=interest").accept(this);
        stream.apply(stream.nextConsumer(
                Configs.withAcks(Configs.consumer("fast", List.of("a.0")), ConsumerConfig.AckPolicy.NONE, -1)));
        stream.apply(stream.nextConsumer(Configs.consumer("slow", List.of("a.1"))));
        fill();

        stream.apply(new StreamCommand.RecordProgress(List.of(
                new ConsumerProgress("fast", List.of(), List.of(new ConsumerProgress.Delivery(MANY, MANY / 2, 1))))));
        boundedSteps();

        assertThat(stream.reader().state().messages()).isEqualTo(MANY / 2);
    }

    @Test
    void messagesThatOnlyADeletedConsumerNeededAreRemovedAtOnce() {
        configure("retention=interest").accept(this);
        stream.apply(stream.nextConsumer(Configs.consumer("all", List.of())));
        stream.apply(stream.nextConsumer(
                Configs.withAcks(Configs.consumer("fast", List.of()), ConsumerConfig.AckPolicy.NONE, -1)));
        fill();
        stream.apply(new StreamCommand.RecordProgress(List.of(new ConsumerProgress(
                "fast", List.of(), List.of(new ConsumerProgress.Delivery(MANY - 5, MANY - 5, 1))))));
        boundedSteps();

        loseInterest();

        assertBounded();
        assertThat(stream.reader().state().messages()).isEqualTo(5);
    }

    @Test
    void aConsumerThatNeedsNothingIsCreatedAndDeletedWithoutReadingMessages() {
        configure("retention=interest").accept(this);
        stream.apply(stream.nextConsumer(Configs.consumer("all", List.of())));
        fill();

        ConsumerConfig reader =
                Configs.withAcks(Configs.consumer("reader", List.of()), ConsumerConfig.AckPolicy.NONE, -1);
        stream.apply(stream.nextConsumer(reader));
        assertNothingIsLeftToDo();
        stream.apply(stream.nextConsumer(reader));
        assertNothingIsLeftToDo();

        stream.apply(new StreamCommand.RecordProgress(List.of(
                new ConsumerProgress("reader", List.of(), List.of(new ConsumerProgress.Delivery(MANY, MANY, 1))))));
        boundedSteps();
        stream.apply(stream.nextRemoval("reader"));
        assertNothingIsLeftToDo();
        assertThat(stream.reader().state().messages()).isEqualTo(MANY);
    }

    @Test
    void aConsumerWithoutAcksReleasesManyReadMessagesIncrementally() {
        configure("retention=interest").accept(this);
        stream.apply(stream.nextConsumer(
                Configs.withAcks(Configs.consumer("fast", List.of()), ConsumerConfig.AckPolicy.NONE, -1)));
        stream.apply(stream.nextConsumer(Configs.consumer("slow", List.of("a.1"))));
        fill();

        stream.apply(new StreamCommand.RecordProgress(List.of(
                new ConsumerProgress("fast", List.of(), List.of(new ConsumerProgress.Delivery(MANY, MANY, 1))))));
        boundedSteps();

        assertThat(stream.reader().state().messages()).isEqualTo(MANY / 2);
    }

    @Test
    void aPurgeOverGapsReadsNoMoreThanItRemoves() {
        StreamHarness small = new StreamHarness(50);
        small.apply(small.nextConfigure(Configs.of("S")));
        for (int i = 0; i < ROUNDS; i++) {
            small.append(new MessageBlock.Builder(64)
                    .add(Bytes.utf8("b"), Bytes.EMPTY, Bytes.utf8("x"))
                    .build());
        }
        small.frame(new FrameOperation.Delete(ROUNDS - 5, FrameOperation.Erase.UNLINK));

        Purge purge = Purge.inSteps("", ROUNDS / 2, 0);
        while (purge != null) {
            FrameOutcome.Purged step = (FrameOutcome.Purged) small.frame(purge);
            assertThat(step.count()).isLessThan(600);
            assertThat(small.rows.take()).isLessThan(500 + 2 * step.count());
            purge = step.rest();
        }

        assertThat(small.reader().state().messages()).isEqualTo(ROUNDS / 2);
    }

    private void fill() {
        fill(2);
    }

    private void fill(int subjects) {
        for (int i = 0; i < MANY / BLOCK; i++) {
            MessageBlock.Builder block = new MessageBlock.Builder(BLOCK * 30);
            for (int j = 0; j < BLOCK; j++) {
                block.add(Bytes.utf8("a." + j % subjects), Bytes.EMPTY, Bytes.utf8("x"));
            }
            stream.append(block.build());
        }
    }

    /** Lets the stream free the remaining messages, as its leader does. */
    private void boundedSteps() {
        assertBounded();
        while (stream.effects.contains(new StreamEffect.MaintenanceNeeded(StreamHarness.STREAM))) {
            stream.apply(new StreamCommand.Maintain(10_000));
            assertBounded();
        }
    }

    /** The stream holds more messages than one step examines. */
    private void assertNothingIsLeftToDo() {
        assertThat(stream.effects).doesNotContain(new StreamEffect.MaintenanceNeeded(StreamHarness.STREAM));
    }

    private void assertBounded() {
        assertThat(stream.rows.take()).isLessThan(MOST_ROWS);
    }

    private static Consumer<BoundedWorkTest> purge(String filter, long before, long keep) {
        return test -> {
            Purge purge = Purge.inSteps(filter, before, keep);
            while (purge != null) {
                purge = ((FrameOutcome.Purged) test.stream.frame(purge)).rest();
                test.assertBounded();
            }
        };
    }

    private static Consumer<BoundedWorkTest> rollUp(String subject, String kind) {
        return test -> test.publish(subject, "NATS/1.0\r\nNats-Rollup: " + kind + "\r\n\r\n");
    }

    private static Consumer<BoundedWorkTest> call(Consumer<BoundedWorkTest> command) {
        return command;
    }

    private void loseInterest() {
        stream.apply(stream.nextRemoval("all"));
    }

    private static Consumer<BoundedWorkTest> configure(String option) {
        return test -> test.stream.apply(
                test.stream.nextConfigure(Configs.parse(option.isEmpty() ? List.of("S") : List.of("S", option))));
    }

    private void publish(String subject, String headers) {
        stream.append(new MessageBlock.Builder(64)
                .add(Bytes.utf8(subject), Bytes.utf8(headers), Bytes.utf8("x"))
                .build());
    }
}
