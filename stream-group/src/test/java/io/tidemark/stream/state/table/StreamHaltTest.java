package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An entry that can't be applied halts its stream, not the replicas. */
final class StreamHaltTest {
    private final StreamHarness stream = new StreamHarness();

    /** Drops the index of subject {@code b}, so that any removal of its messages finds an inconsistency. */
    @BeforeEach
    void setUp() {
        stream.apply(stream.nextConfigure(Configs.of("S")));
        publish("a.1");
        publish("b");
        WriteBatch batch = stream.store.batch();
        Bytes prefix = StreamTables.prefix(StreamHarness.STREAM).concat(Bytes.utf8("b"));
        batch.deleteRange(StreamTables.SUBJECTS, prefix, prefix.prefixEnd());
        stream.store.write(batch);
        stream.reopen();
    }

    @Test
    void anEntryThatThrowsLeavesNothingBehindAndHaltsTheStream() {
        String before = String.join("\n", messagesAndIndex());

        FrameOutcome outcome = stream.frame(new FrameOperation.Delete(2, FrameOperation.Erase.OVERWRITE));

        assertThat(declined(outcome)).contains("entry 4 of its log");
        assertThat(String.join("\n", messagesAndIndex())).isEqualTo(before);
        assertThat(declined(publish("a.2"))).contains("entry 4 of its log");
        assertThat(stream.apply(new StreamCommand.Maintain(1))).isInstanceOf(StreamReply.Refused.class);
        assertThat(stream.reader().find(1)).isNotNull();
    }

    @Test
    void aHaltSurvivesARestartAndIsClearedByTheNextConfigChange() {
        StreamCommand.Configure old = stream.nextConfigure(Configs.with(Configs.of("S"), "max_msgs", "10"));
        stream.apply(old);
        stream.frame(new FrameOperation.Delete(2, FrameOperation.Erase.OVERWRITE));
        stream.reopen();

        assertThat(stream.apply(old)).isInstanceOf(StreamReply.Refused.class);
        assertThat(declined(publish("a.2"))).contains("stream has stopped");
        assertThat(stream.apply(stream.nextConfigure(Configs.of("S")))).isEqualTo(new StreamReply.Done());
        assertThat(publish("a.2")).isEqualTo(new FrameOutcome.Appended(3, 1, List.of()));
    }

    /** The text of an exception differs between JVMs, but builds of format 6 store it anyway. */
    @ParameterizedTest
    @CsvSource({"FORMAT_6, true", "FORMAT_7, false"})
    void theExceptionIsStoredOnlyByTheApplyVersionOfFormat6(ApplyVersion applyVersion, boolean isStored) {
        stream.applyVersion = applyVersion;
        stream.frame(new FrameOperation.Delete(2, FrameOperation.Erase.OVERWRITE));
        stream.reopen();

        assertThat(declined(publish("a.2")).contains("no summary")).isEqualTo(isStored);
    }

    private List<String> messagesAndIndex() {
        return stream.dump()
                .lines()
                .filter(row -> row.startsWith("block") || row.startsWith("subject"))
                .toList();
    }

    private static String declined(FrameOutcome outcome) {
        return ((FrameOutcome.Declined) outcome).reason().description();
    }

    private FrameOutcome publish(String subject) {
        return stream.frame(new FrameOperation.Append(new MessageBlock.Builder(64)
                .add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.utf8("x"))
                .build()));
    }
}
