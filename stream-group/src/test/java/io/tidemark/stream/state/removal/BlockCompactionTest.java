package io.tidemark.stream.state.removal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Table;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stream's stored size stays close to the size of its messages. */
final class BlockCompactionTest {
    private static final int PAYLOAD = 200;
    private static final int MIXED = 300;

    private final StreamHarness stream = new StreamHarness(100);

    @Test
    void aBlockIsRewrittenOnceItIsMostlyDead() {
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "max_msgs_per_subject=1"))));
        for (int i = 0; i < 100; i++) {
            MessageBlock.Builder block = new MessageBlock.Builder(1024);
            for (int j = 0; j < 1000; j++) {
                add(block, j == 500 ? "a.stays" + i : "a.hot" + j % 10);
            }
            stream.append(block.build());
            stream.free();
        }

        assertThat(stream.reader().state().messages()).isEqualTo(110);
        assertThat(stored(StreamTables.BLOCKS)).isLessThan(4 * stream.reader().bytes() + 1000 * 2 * PAYLOAD);
        assertThat(stream.reader().find(501)).extracting(StoredMessage::subject).isEqualTo("a.stays0");
        assertThat(stream.reader().find(501))
                .extracting(StoredMessage::timeNanos)
                .isEqualTo(StreamHarness.START_NANOS);
    }

    @Test
    void messagesThatCameOneByOneShareBlocks() {
        stream.apply(stream.nextConfigure(Configs.of("S")));
        for (int i = 0; i < 2000; i++) {
            stream.timeNanos += StreamHarness.SECOND;
            MessageBlock.Builder block = new MessageBlock.Builder(1024);
            add(block, "a." + i % 7);
            stream.append(block.build());
            stream.free();
        }

        assertThat(stream.reader().state().messages()).isEqualTo(2000);
        assertThat(rows(StreamTables.BLOCK_INFO)).isLessThan(200);
        assertThat(rows(StreamTables.SUBJECT_BLOCKS)).isLessThan(7 * 200);
        assertThat(stream.reader().find(1000))
                .extracting(StoredMessage::timeNanos)
                .isEqualTo(StreamHarness.START_NANOS + 1000 * StreamHarness.SECOND);
    }

    @Test
    void smallBlocksAreNotMergedAroundALargeOne() {
        publishMixedSizes();
        assertAllAreFoundInOrder();
    }

    @Test
    void blocksThatAnEarlierBuildMergedAroundOthersAreSplit() {
        stream.applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        publishMixedSizes();
        assertThat(stream.visible()).startsWith(1L, 3L);
        assertThat(stream.reader().find(2)).isNotNull();
        assertThat(stream.reader().find(3)).isNotNull();
        assertThat(stream.reader().needsFreeing()).isTrue();

        stream.applyVersion = ApplyVersion.CURRENT;
        stream.free();

        assertAllAreFoundInOrder();
        assertThat(stream.reader().needsFreeing()).isFalse();
    }

    @Test
    void aSmallMessageDoesNotKeepItsLargeNeighbour() {
        stream.apply(stream.nextConfigure(Configs.of("S")));
        MessageBlock.Builder block = new MessageBlock.Builder(1024);
        add(block, "b");
        stream.append(block.add(Bytes.utf8("b"), Bytes.EMPTY, Bytes.wrap(new byte[900_000]))
                .build());

        stream.frame(new FrameOperation.Delete(2, FrameOperation.Erase.UNLINK));
        stream.free();

        assertThat(stored(StreamTables.BLOCKS)).isLessThan(2 * PAYLOAD);
    }

    @ParameterizedTest
    @EnumSource(ApplyVersion.class)
    void aMessageThatOutlivesItsMergedNeighboursStaysItsSubjectsFirst(ApplyVersion applyVersion) {
        outliveMergedNeighbours(applyVersion);
        stream.free();

        stream.purge(FrameOperation.Purge.inSteps("b", 0, 1));

        assertThat(stream.visible()).containsExactly(11L);
    }

    @Test
    void readersWaitUntilASubjectsFirstIsRepaired() {
        outliveMergedNeighbours(ApplyVersion.UP_TO_FORMAT_5);

        for (int step = 0; step < 5; step++) {
            StreamReader reader = stream.reader();
            if (!reader.awaitsRepair()) {
                assertThat(reader.count(SubjectFilter.of("b"), 2))
                        .isEqualTo(reader.state().messages() - 1);
            }
            List<Long> found = new ArrayList<>();
            reader.positions(SubjectFilter.of("b"), 1, 10_000, 1, (first, last) -> found.add(first));
            assertThat(found).startsWith(1L);
            stream.apply(new StreamCommand.Maintain(100));
        }
        assertThat(stream.reader().awaitsRepair()).isFalse();
    }

    private void outliveMergedNeighbours(ApplyVersion applyVersion) {
        stream.applyVersion = applyVersion;
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "max_age=5", "allow_msg_ttl=true"))));
        for (int i = 0; i < 11; i++) {
            stream.timeNanos += StreamHarness.SECOND;
            Bytes headers = Bytes.utf8(i == 0 ? "NATS/1.0\r\nNats-TTL: never\r\n\r\n" : "");
            stream.append(new MessageBlock.Builder(64)
                    .add(Bytes.utf8("b"), headers, Bytes.EMPTY)
                    .build());
        }
        stream.apply(new StreamCommand.Maintain(100));
        stream.apply(new StreamCommand.RemoveExpired(stream.timeNanos));
        stream.applyVersion = ApplyVersion.CURRENT;
    }

    private void publishMixedSizes() {
        stream.apply(stream.nextConfigure(Configs.of("S")));
        for (int sequence = 1; sequence <= MIXED; sequence++) {
            byte[] payload = new byte[sequence % 7 == 2 ? 40_000 : PAYLOAD];
            stream.append(new MessageBlock.Builder(1024)
                    .add(Bytes.utf8("b"), Bytes.EMPTY, Bytes.wrap(payload))
                    .build());
            stream.apply(new StreamCommand.Maintain(100));
        }
    }

    private void assertAllAreFoundInOrder() {
        for (String filter : List.of("", "b")) {
            try (MessageCursor messages = stream.reader().scan(SubjectFilter.of(filter), 1)) {
                for (long sequence = 1; sequence <= MIXED; sequence++) {
                    assertThat(stream.reader().find(sequence))
                            .as("message %d", sequence)
                            .isNotNull();
                    assertThat(messages.next()).isTrue();
                    assertThat(messages.message().sequence()).isEqualTo(sequence);
                }
            }
        }
    }

    private static void add(MessageBlock.Builder block, String subject) {
        block.add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.wrap(new byte[PAYLOAD]));
    }

    private long stored(Table table) {
        long bytes = 0;
        try (Cursor cursor = stream.store.scan(table, Bytes.EMPTY, null)) {
            while (cursor.next()) {
                bytes += cursor.value().size();
            }
        }
        return bytes;
    }

    private long rows(Table table) {
        long rows = 0;
        try (Cursor cursor = stream.store.scan(table, Bytes.EMPTY, null)) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }
}
