package io.tidemark.raft.ratis.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CorruptionReportingViewTest {
    private static final Table TABLE = new Table("rows", Table.Values.SMALL);

    private final List<CorruptException> told = new ArrayList<>();
    private final View view = new CorruptionReportingView(new Damaged(), told::add);

    @Test
    void everyKindOfReadReportsCorruptionToTheMember() {
        List<ThrowingCallable> ways = List.of(
                () -> view.get(TABLE, Bytes.EMPTY),
                () -> view.scan(TABLE, Bytes.EMPTY, null),
                () -> view.scanBackward(TABLE, Bytes.EMPTY, null),
                () -> view.inMemory().get(TABLE, Bytes.EMPTY));

        for (ThrowingCallable way : ways) {
            told.clear();
            assertThatThrownBy(way).isInstanceOf(CorruptException.class);
            assertThat(told).hasSize(1);
        }
    }

    private static final class Damaged implements View {
        private static CorruptException damage() {
            return new CorruptException("damaged", new IllegalStateException("other bytes"));
        }

        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
            throw damage();
        }

        @Override
        public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
            throw damage();
        }

        @Override
        public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
            throw damage();
        }

        @Override
        public Reads inMemory() {
            return this;
        }

        @Override
        public void close() {}
    }
}
