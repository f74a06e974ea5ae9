package io.tidemark.raft.ratis.apply;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A view that reports corruption to the group member as well as throwing it to the reader. */
public final class CorruptionReportingView implements View {
    private final View view;
    private final Consumer<CorruptException> damaged;
    private final Reads reads;

    public CorruptionReportingView(View view, Consumer<CorruptException> damaged) {
        this.view = view;
        this.damaged = damaged;
        reads = new WatchedReads(view, damaged);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        return reads.get(table, key);
    }

    @Override
    public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
        return reads.scan(table, from, to);
    }

    @Override
    public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
        return reads.scanBackward(table, from, to);
    }

    @Override
    public Reads inMemory() {
        return new WatchedReads(view.inMemory(), damaged);
    }

    @Override
    public void close() {
        view.close();
    }

    private record WatchedReads(Reads reads, Consumer<CorruptException> damaged) implements Reads {
        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
            try {
                return reads.get(table, key);
            } catch (CorruptException e) {
                damaged.accept(e);
                throw e;
            }
        }

        @Override
        public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
            return watched(() -> reads.scan(table, from, to));
        }

        @Override
        public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
            return watched(() -> reads.scanBackward(table, from, to));
        }

        private Cursor watched(Supplier<Cursor> walk) {
            try {
                return new WatchedCursor(walk.get(), damaged);
            } catch (CorruptException e) {
                damaged.accept(e);
                throw e;
            }
        }
    }

    /** Only {@code next()} is checked, because it reads both the key and the value. */
    private record WatchedCursor(Cursor cursor, Consumer<CorruptException> damaged) implements Cursor {
        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (CorruptException e) {
                damaged.accept(e);
                throw e;
            }
        }

        @Override
        public Bytes key() {
            return cursor.key();
        }

        @Override
        public Bytes value() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
