package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeletionsTest {
    private static final Table TABLE = new Table("large", Table.Values.LARGE);

    private final Deletions deletions = new Deletions();

    @Test
    void deletedSpansAreDueTogetherAndOnce() {
        deletions.span(TABLE, 1, key(3), key(5));
        deletions.span(TABLE, 1, key(1), key(2));

        assertThat(deletions.takeDue()).isEmpty();
        assertThat(deletions.takeDue()).containsExactly(span(1, 5));
        assertThat(deletions.takeDue()).isEmpty();
    }

    @Test
    void singleDeletionsAreDueAfterALargeBurstHasFinished() {
        deletions.key(TABLE, 2, key(5000));
        for (int i = 0; i < 1000; i++) {
            deletions.key(TABLE, 1, key(i));
            if (i % 100 == 99) {
                assertThat(deletions.takeDue()).isEmpty();
            }
        }

        assertThat(deletions.takeDue()).containsExactly(span(0, 999));
    }

    @Test
    void continuousDeletionsAreDueRarely() {
        List<Deletions.Span> due = new ArrayList<>();
        for (int i = 0; i < 2 * Deletions.LOOKS_PER_SWEEP; i++) {
            deletions.span(TABLE, 1, key(1), key(2));
            due.addAll(deletions.takeDue());
        }

        assertThat(due).hasSize(2);
    }

    private static Deletions.Span span(int begin, int end) {
        return new Deletions.Span(TABLE, Bytes.wrap(key(begin)), Bytes.wrap(key(end)));
    }

    private static byte[] key(int number) {
        return new BytesWriter(4).i32(number).toBytes().toArray();
    }
}
