package io.tidemark.stream.state.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scan by positions finds the same messages as a full scan. */
final class PositionScanTest {
    private static final int SUBJECTS = 200;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void findsEveryMatchingMessageOnceAndInOrder(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StreamHarness stream = new StreamHarness();
        stream.apply(new StreamCommand.Configure(
                "id", Configs.with(Configs.of("S"), "subjects", "a.>"), StreamHarness.START_NANOS, 1));
        for (int i = 0; i < 60; i++) {
            stream.apply(stream.nextFrame(new FrameOperation.Append(block(random, i))));
        }
        for (int i = 0; i < 300; i++) {
            stream.apply(
                    stream.nextFrame(new FrameOperation.Delete(1 + random.nextInt(6000), FrameOperation.Erase.UNLINK)));
        }
        StreamReader reader = stream.reader();
        long last = reader.state().lastSequence();
        for (SubjectFilter filter : filters(random)) {
            long from = 1L + random.nextInt(3000);
            List<Long> found = new ArrayList<>();
            for (long next = from; next <= last; ) {
                next = reader.positions(filter, next, last, 50, (first, end) -> {
                            for (long sequence = first; sequence <= end; sequence++) {
                                found.add(sequence);
                            }
                        })
                        + 1;
            }

            assertThat(found).as(filter.toString()).isEqualTo(expected(reader, filter, from));
        }
    }

    private static List<Long> expected(StreamReader reader, SubjectFilter filter, long from) {
        List<Long> expected = new ArrayList<>();
        try (MessageCursor messages = reader.scan(SubjectFilter.ALL, from)) {
            while (messages.next()) {
                if (filter.matches(messages.message().subject())) {
                    expected.add(messages.message().sequence());
                }
            }
        }
        return expected;
    }

    /** The first subjects are rare; all other messages share one subject. */
    private static MessageBlock block(SplittableRandom random, int number) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (int i = 0; i < 100; i++) {
            boolean isRare = number < 3 || random.nextInt(500) == 0;
            String subject = isRare ? "a.rare." + random.nextInt(SUBJECTS) : "a.common";
            block.add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.EMPTY);
        }
        return block.build();
    }

    private static List<SubjectFilter> filters(SplittableRandom random) {
        List<String> hundred = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            hundred.add("a.rare." + i);
        }
        return List.of(
                SubjectFilter.ALL,
                SubjectFilter.of("a.rare.*"),
                SubjectFilter.of("a.common"),
                SubjectFilter.of("a.rare." + random.nextInt(SUBJECTS)),
                SubjectFilter.of(hundred),
                SubjectFilter.of("a.none"));
    }
}
