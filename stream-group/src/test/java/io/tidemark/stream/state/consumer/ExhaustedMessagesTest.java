package io.tidemark.stream.state.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.state.VisitedRows;
import org.junit.jupiter.api.Test;

final class ExhaustedMessagesTest {
    private static final int STREAM = 7;

    private final VisitedRows visited = new VisitedRows();
    private final WriteBatch batch =
            visited.counting(new MemoryStore().open("group")).batch();
    private final ExhaustedMessages exhausted = new ExhaustedMessages(STREAM);

    /** Models a full stream in which each new message evicts an exhausted one. */
    @Test
    void messagesRemovedOneByOneUseSingleDeletes() {
        for (long sequence = 1; sequence <= 500; sequence++) {
            exhausted.add(batch, "c", sequence);
            exhausted.add(batch, "c", sequence + 1);
            exhausted.trim(batch, sequence + 1);

            assertThat(exhausted.holds(batch, "c", sequence)).isFalse();
            assertThat(exhausted.first("c")).isEqualTo(sequence + 1);
        }
        exhausted.forget(batch, "c");

        assertThat(exhausted.holds(batch, "c", 501)).isFalse();
        assertThat(visited.ranges()).isZero();
        assertThat(visited.take()).isLessThan(500 * 20);
    }

    @Test
    void messagesRemovedTogetherUseOneRangeDelete() {
        for (long sequence = 1; sequence <= 5000; sequence++) {
            exhausted.add(batch, "c", sequence);
        }
        visited.take();
        exhausted.trim(batch, 4999);

        assertThat(exhausted.first("c")).isEqualTo(4999);
        assertThat(visited.ranges()).isEqualTo(1);
        assertThat(visited.take()).isLessThan(2000);
    }
}
