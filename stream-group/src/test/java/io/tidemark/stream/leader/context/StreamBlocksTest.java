package io.tidemark.stream.leader.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StreamBlocksTest {
    private static final int MESSAGES = 500;

    private final LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
    private long readBytes;

    /** Reads as redeliveries and last-value lookups do: one message at a time, each in its own run. */
    @Test
    void aBlockIsReadOnceForAllItsMessages() {
        stream.publish(Collections.nCopies(MESSAGES, "s.x").toArray(String[]::new));
        StreamBlocks blocks = new StreamBlocks(new BlockCache(1 << 20), MESSAGES);

        take(blocks, 1);
        long once = readBytes;
        for (int sequence = MESSAGES; sequence > 1; sequence--) {
            take(blocks, sequence);
        }

        assertThat(once).isPositive();
        assertThat(readBytes).isEqualTo(once);
    }

    @Test
    void aLoneReaderLeavesNothingInTheCacheAndASecondOneDoes() {
        for (int block = 0; block < 3; block++) {
            stream.publish(Collections.nCopies(MESSAGES, "s.x").toArray(String[]::new));
        }
        for (String reader : List.of("first", "second")) {
            stream.consumer(TestConfigs.pull(reader).acks(AckPolicy.NONE).build());
        }

        stream.pull("first", "inbox", 3 * MESSAGES);
        assertThat(stream.blocks.bytes()).isZero();
        stream.pull("second", "inbox", 3 * MESSAGES);

        assertThat(stream.blocks.bytes()).isPositive();
        assertThat(stream.taken()).hasSize(6 * MESSAGES);
    }

    @Test
    void aBlockLeavesTheCacheWithItsLastMessage() {
        LeaderHarness queue = new LeaderHarness(TestConfigs.stream(Retention.WORK_QUEUE));
        queue.consumer(TestConfigs.pull("c").build()).publish("s.a", "s.b");
        queue.pull("c", "inbox", 2);
        queue.settle();

        queue.ack("c", AckKind.ACK, 2);
        queue.settle();
        assertThat(queue.blocks.bytes()).isPositive();
        queue.ack("c", AckKind.ACK, 1);
        queue.settle();

        assertThat(queue.blocks.bytes()).isZero();
    }

    @Test
    void aRemovalReachesAMessageWhoseBlockWasMergedWhileItWasHeld() {
        StreamBlocks blocks = new StreamBlocks(new BlockCache(1 << 20), 1001);
        for (int sequence = 1; sequence <= 1001; sequence++) {
            stream.publish("s.x");
            if (sequence == 60) {
                take(blocks, 60);
            }
        }
        take(blocks, 1);

        blocks.removed(new SequenceRange(70, 70));

        try (LazyView view = new LazyView(new Counted(), LeaderHarness.STREAM)) {
            assertThat(blocks.find(70, view)).isNull();
        }
    }

    private void take(StreamBlocks blocks, long sequence) {
        try (LazyView view = new LazyView(new Counted(), LeaderHarness.STREAM)) {
            assertThat(Objects.requireNonNull(blocks.find(sequence, view)).sequence())
                    .isEqualTo(sequence);
        }
    }

    private final class Counted implements LeaderLog {
        @Override
        public void propose(StreamCommand command, BiConsumer<@Nullable StreamReply, @Nullable Throwable> then) {
            throw new IllegalStateException("nothing is to be proposed");
        }

        @Override
        public View localView() {
            View view = stream.group.localView();
            return new View() {
                @Override
                public @Nullable Bytes get(Table table, Bytes key) {
                    Bytes value = view.get(table, key);
                    readBytes += value == null ? 0 : value.size();
                    return value;
                }

                @Override
                public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
                    return view.scan(table, from, to);
                }

                @Override
                public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
                    return view.scanBackward(table, from, to);
                }

                @Override
                public Reads inMemory() {
                    return view.inMemory();
                }

                @Override
                public void close() {
                    view.close();
                }
            };
        }
    }
}
