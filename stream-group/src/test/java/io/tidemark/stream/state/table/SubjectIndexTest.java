package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which subjects have rows that list their blocks. Such rows cost one extra write for every put and every
 * removal.
 */
final class SubjectIndexTest {
    private final StreamHarness stream = new StreamHarness();

    @Test
    void aBucketWithOneValueForEachKeyListsNoBlocks() {
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "max_msgs_per_subject=1"))));

        for (int i = 0; i < 50; i++) {
            publish("a." + i % 7, "a." + i * 3 % 5, "a." + i % 7);
            assertThat(listed()).isZero();
        }

        assertThat(stream.reader().state().messages()).isEqualTo(7);
    }

    @Test
    void aSubjectsBlocksAreListedWhileItsSummaryDoesNotNameAllMessages() {
        stream.apply(stream.nextConfigure(Configs.of("S")));
        publish("b");
        publish("b", "b");
        assertThat(listed()).isEqualTo(2);

        delete(1);
        assertThat(listed()).isEqualTo(1);
        delete(3);
        assertThat(listed()).isZero();

        publish("b");
        assertThat(listed()).isZero();
        delete(4);
        publish("b");
        publish("b");
        assertThat(listed()).isEqualTo(3);
    }

    private void publish(String... subjects) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (String subject : subjects) {
            block.add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.utf8("x"));
        }
        stream.append(block.build());
    }

    private void delete(long sequence) {
        stream.frame(new FrameOperation.Delete(sequence, FrameOperation.Erase.UNLINK));
    }

    private long listed() {
        return stream.dump()
                .lines()
                .filter(line -> line.startsWith(StreamTables.SUBJECT_BLOCKS.name() + " "))
                .count();
    }
}
