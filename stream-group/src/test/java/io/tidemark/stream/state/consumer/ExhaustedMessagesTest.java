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
    private final ExhaustedMessages givenUp = new ExhaustedMessages(STREAM);

    /** As in a full stream, where each new message drives out one that was given up. */
    @Test
    void whatGoesOneByOneIsDeletedOneByOne() {
        for (long sequence = 1; sequence <= 500; sequence++) {
            givenUp.add(batch, "c", sequence);
            givenUp.add(batch, "c", sequence + 1);
            givenUp.trim(batch, sequence + 1);

            assertThat(givenUp.holds(batch, "c", sequence)).isFalse();
            assertThat(givenUp.first("c")).isEqualTo(sequence + 1);
        }
        givenUp.forget(batch, "c");

        assertThat(givenUp.holds(batch, "c", 501)).isFalse();
        assertThat(visited.ranges()).isZero();
        assertThat(visited.take()).isLessThan(500 * 20);
    }

    @Test
    void whatGoesAtOnceIsDeletedAtOnce() {
        for (long sequence = 1; sequence <= 5000; sequence++) {
            givenUp.add(batch, "c", sequence);
        }
        visited.take();
        givenUp.trim(batch, 4999);

        assertThat(givenUp.first("c")).isEqualTo(4999);
        assertThat(visited.ranges()).isEqualTo(1);
        assertThat(visited.take()).isLessThan(2000);
    }
}
