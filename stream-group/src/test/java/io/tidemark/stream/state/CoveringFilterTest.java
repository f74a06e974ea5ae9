package io.tidemark.stream.state;

import static io.tidemark.stream.state.StreamHarness.nextSequence;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.StreamReader;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A filter that covers all of a stream's subjects is treated as no filter, as long as the stream holds no other
 * subjects.
 */
final class CoveringFilterTest {
    private static final SubjectFilter COVERING = SubjectFilter.of("a.>");

    private final StreamHarness stream = new StreamHarness();

    @Test
    void countsWithoutLookingAtSubjects() {
        configure("a.*");
        for (int i = 0; i < 500; i++) {
            publish("a." + i);
        }
        stream.rows.take();

        long count =
                new StreamReader(stream.rows.counting(stream.store).batch(), StreamHarness.STREAM).count(COVERING, 1);

        assertThat(count).isEqualTo(500);
        assertThat(stream.rows.take()).isLessThan(10);
    }

    @Test
    void nearbyMessagesAreFoundWithoutASubjectScanAndDistantOnesAreFoundToo() {
        configure("a.>");
        publish("a.rare.0");
        for (int i = 2; i <= 2000; i++) {
            publish("a." + i % 4 + "." + i);
        }
        StreamReader reader =
                new StreamReader(stream.rows.counting(stream.store).batch(), StreamHarness.STREAM);
        SubjectFilter quarter = SubjectFilter.of("a.1.*");
        stream.rows.take();

        assertThat(reader.lastSequence(quarter, Long.MAX_VALUE - 1)).isEqualTo(1997);
        assertThat(nextSequence(reader, quarter, 1002)).isEqualTo(1005);
        assertThat(reader.count(quarter, 1989)).isEqualTo(3);
        assertThat(stream.rows.take()).isLessThan(300);

        assertThat(reader.lastSequence(SubjectFilter.of("a.rare.*"), 2000)).isEqualTo(1);
        assertThat(stream.rows.take()).isLessThan(20);
        assertThat(nextSequence(reader, quarter, 1998)).isZero();
        assertThat(reader.count(quarter, 2001)).isZero();
    }

    @Test
    void excludesMessagesStoredUnderFormerSubjects() {
        configure("a.*,b");
        publish("b");
        configure("a.*");
        publish("a.1");

        assertThat(stream.reader().count(COVERING, 1)).isEqualTo(1);
        assertThat(nextSequence(stream.reader(), COVERING, 1)).isEqualTo(2);
    }

    @Test
    void excludesMessagesCopiedFromOtherStreams() {
        configure("a.*");
        stream.apply(new StreamCommand.AppendAtSequences(block("elsewhere"), List.of(new SequenceRange(1, 1)), 1));
        publish("a.1");

        assertThat(stream.reader().count(COVERING, 1)).isEqualTo(1);
        assertThat(nextSequence(stream.reader(), COVERING, 1)).isEqualTo(2);
    }

    @Test
    void excludesMessagesStoredUnderTransformedSubjects() {
        StreamConfig config = Configs.with(Configs.of("S"), "subjects", "a.*");
        stream.apply(stream.nextConfigure(Configs.with(config, "subject_transform", "a.*=>b.{{wildcard(1)}}")));
        publish("a.1");

        assertThat(stream.reader().count(COVERING, 1)).isZero();
        stream.apply(stream.nextConfigure(config));
        publish("a.2");

        assertThat(stream.reader().count(COVERING, 1)).isEqualTo(1);
        assertThat(nextSequence(stream.reader(), COVERING, 1)).isEqualTo(2);
    }

    private void configure(String subjects) {
        stream.apply(stream.nextConfigure(Configs.with(Configs.of("S"), "subjects", subjects)));
    }

    private void publish(String subject) {
        stream.append(block(subject));
    }

    private static MessageBlock block(String subject) {
        return new MessageBlock.Builder(64)
                .add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.utf8("x"))
                .build();
    }
}
