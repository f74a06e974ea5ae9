package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies random messages with TTLs, schedules, atomic batches and explicit sequences; checks determinism and compares
 * with a naive list.
 */
final class StreamFeaturesModelTest {
    private static final List<String> SUBJECTS = List.of("a.1", "a.2", "b", "c");
    private static final List<String> SCHEDULES =
            List.of("@every 2s", "@at 2023-11-14T22:13:40Z", "*/5 * * * * *", "@hourly");
    private static final int STEPS = 150;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Integer.getInteger("seeds", 25));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void sameLogGivesSameBytesWheneverItIsReopenedOrCopied(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StreamHarness whole = new StreamHarness();
        StreamHarness reopened = new StreamHarness();
        StreamHarness copied = new StreamHarness();
        int middle = random.nextInt(STEPS);
        for (int i = 0; i < STEPS; i++) {
            whole.timeNanos += random.nextInt(3) * StreamHarness.SECOND;
            StreamCommand command = i == 0 ? whole.nextConfigure(randomConfig(random)) : randomCommand(random, whole);
            Position position = new Position(i + 1, 1, 1, whole.timeNanos);
            StreamEntry entry = new StreamEntry(StreamHarness.STREAM, command);

            whole.apply(position, entry);
            reopened.reopen();
            reopened.apply(position, new StreamStateMachine().decode(entry.encode()));
            copied = i == middle ? copied.copy() : copied;
            copied.apply(position, entry);
        }

        assertThat(reopened.dump()).isEqualTo(whole.dump());
        assertThat(copied.dump()).isEqualTo(whole.dump());
        assertThat(whole.reader().state().messages())
                .isEqualTo(
                        whole.reader().subjectCounts(SubjectFilter.ALL, 0, Integer.MAX_VALUE).counts().values().stream()
                                .mapToLong(count -> count)
                                .sum());
    }

    private static StreamConfig randomConfig(SplittableRandom random) {
        StreamConfig config = Configs.of("S");
        for (String use : List.of("allow_rollup_hdrs", "allow_msg_ttl", "allow_atomic", "allow_msg_schedules")) {
            config = Configs.with(config, use, "true");
        }
        if (random.nextBoolean()) {
            config = Configs.with(config, "subject_delete_marker_ttl", "" + (1 + random.nextInt(4)));
        }
        if (random.nextBoolean()) {
            config = Configs.with(config, "max_age", "" + (2 + random.nextInt(8)));
        }
        if (random.nextInt(3) == 0) {
            config = Configs.with(config, "max_msgs_per_subject", "" + (1 + random.nextInt(3)));
        }
        return random.nextInt(3) == 0 ? Configs.with(config, "subject_transform", "a.*=>a.{{random(3)}}") : config;
    }

    private static StreamCommand randomCommand(SplittableRandom random, StreamHarness stream) {
        return switch (random.nextInt(9)) {
            case 0 -> new StreamCommand.RemoveExpired(stream.timeNanos);
            case 1, 2 -> new StreamCommand.Maintain(1 + random.nextInt(5));
            case 3 -> randomPlace(random, stream);
            case 4 -> stream.nextFrame(FrameOperation.Purge.inSteps("a.*", 0, random.nextInt(3)));
            default -> stream.nextFrame(new FrameOperation.Append(randomBlock(random)));
        };
    }

    private static StreamCommand randomPlace(SplittableRandom random, StreamHarness stream) {
        long first = stream.reader().state().lastSequence() + random.nextInt(4);
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        List<SequenceRange> places = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            block.add(Bytes.utf8(SUBJECTS.get(random.nextInt(4))), randomHeaders(random), Bytes.utf8("placed"))
                    .at(stream.timeNanos - (5 - i) * StreamHarness.SECOND);
            places.add(new SequenceRange(first, first));
            first += 1 + random.nextInt(2);
        }
        return new StreamCommand.AppendAtSequences(block.build(), places, random.nextBoolean() ? first + 2 : 0);
    }

    private static MessageBlock randomBlock(SplittableRandom random) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (int i = random.nextInt(5); i >= 0; i--) {
            block.add(Bytes.utf8(SUBJECTS.get(random.nextInt(4))), randomHeaders(random), Bytes.utf8("x" + i));
        }
        return block.build();
    }

    private static Bytes randomHeaders(SplittableRandom random) {
        return switch (random.nextInt(7)) {
            case 0, 1 -> header("Nats-TTL", "" + (1 + random.nextInt(6)));
            case 2 -> header("Nats-TTL", "never");
            case 3 -> {
                Bytes batch = HeaderBlock.with(
                        header("Nats-Batch-Id", "u"), "Nats-Batch-Sequence", "" + (1 + random.nextInt(2)));
                yield random.nextBoolean() ? HeaderBlock.with(batch, "Nats-Batch-Commit", "1") : batch;
            }
            case 4 ->
                HeaderBlock.with(
                        header("Nats-Schedule", SCHEDULES.get(random.nextInt(SCHEDULES.size()))),
                        "Nats-Schedule-Target",
                        SUBJECTS.get(random.nextInt(4)));
            case 5 -> header("Nats-Rollup", "sub");
            default -> Bytes.EMPTY;
        };
    }

    private static Bytes header(String name, String value) {
        return HeaderBlock.with(Bytes.EMPTY, name, value);
    }

    private record Living(long sequence, long storedAtNanos, long endsAtNanos, boolean isSpared) {}

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyMessageExpiresAtItsOwnTime(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StreamHarness stream = new StreamHarness();
        long maxAge = (2 + random.nextInt(8)) * StreamHarness.SECOND;
        StreamConfig config = Configs.with(Configs.of("S"), "allow_msg_ttl", "true");
        stream.apply(stream.nextConfigure(Configs.with(config, "max_age", "" + maxAge / StreamHarness.SECOND)));
        List<Living> living = new ArrayList<>();
        for (int i = 0; i < STEPS; i++) {
            stream.timeNanos += random.nextInt(3) * StreamHarness.SECOND;
            int seconds = random.nextInt(12) - 2;
            Bytes headers = seconds == 0 ? Bytes.EMPTY : header("Nats-TTL", seconds < 0 ? "never" : "" + seconds);
            MessageBlock.Builder block = new MessageBlock.Builder(64);
            block.add(Bytes.utf8(SUBJECTS.get(random.nextInt(4))), headers, Bytes.EMPTY);
            long sequence = stream.append(block.build()).firstSequence();
            long end = seconds > 0 ? stream.timeNanos + seconds * StreamHarness.SECOND : Long.MAX_VALUE;
            living.add(new Living(sequence, stream.timeNanos, end, seconds < 0));
            if (random.nextInt(10) == 0) {
                stream.reopen();
            }
            stream.apply(new StreamCommand.RemoveExpired(stream.timeNanos));
            stream.apply(new StreamCommand.Maintain(1000));
            long now = stream.timeNanos;
            living.removeIf(each -> each.endsAtNanos <= now || !each.isSpared && each.storedAtNanos + maxAge <= now);

            assertThat(sequences(stream))
                    .isEqualTo(living.stream().map(Living::sequence).toList());
            assertThat(stream.reader().firstAgingTimeNanos())
                    .isEqualTo(living.stream()
                            .filter(each -> !each.isSpared)
                            .mapToLong(Living::storedAtNanos)
                            .findFirst()
                            .orElse(0));
        }
    }

    @Test
    void anEntryThatAnOlderBuildRejectedIsRejectedAgainOnReplay() {
        StreamHarness stream = new StreamHarness();
        stream.apply(stream.nextConfigure(Configs.with(Configs.of("S"), "allow_msg_ttl", "true")));
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        block.add(Bytes.utf8("b"), header("Nats-TTL", "5"), Bytes.EMPTY).add(Bytes.utf8("b"), Bytes.EMPTY, Bytes.EMPTY);

        FrameOutcome.Appended appended =
                (FrameOutcome.Appended) stream.frame(new FrameOperation.Append(block.build(), false, 0));

        assertThat(appended.exceptions()).hasSize(1).first().isInstanceOf(MessageOutcome.NotStored.class);
        assertThat(appended.accepted()).isEqualTo(1);
    }

    private static List<Long> sequences(StreamHarness stream) {
        List<Long> sequences = new ArrayList<>();
        try (MessageCursor messages = stream.reader().scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                sequences.add(messages.message().sequence());
            }
        }
        return sequences;
    }
}
