package io.tidemark.storage.rocks;

import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes to a live range, collected in a separate range. That range holds the entries to put, and a record of the
 * deletions to apply before them. Applying the changes is idempotent, so an interrupted attempt restarts from the
 * beginning.
 */
final class StagedChanges {
    private static final int COPIED_AT_ONCE_BYTES = 1 << 20;

    private final Database database;
    private final LiveRange changes;
    private long deletions;

    /** @param changes an empty range, or one in which this or an earlier process has staged changes */
    StagedChanges(Database database, LiveRange changes) {
        this.database = database;
        this.changes = changes;
    }

    String owner() {
        return changes.owner();
    }

    LiveRange changes() {
        return changes;
    }

    void write(WriteBatch batch) {
        BufferedBatch buffered = BufferedBatch.take(batch, changes);
        database.enter();
        try (NativeBatch entries = new NativeBatch(database, changes.range().number(), buffered.bytes())) {
            buffered.copyTo(new Recorder(entries));
            entries.write();
        } finally {
            database.leave();
        }
        changes.countWritten(buffered.bytes());
    }

    /** Records each deletion in the database's metadata table, which holds no entries of owners. */
    private final class Recorder implements BufferedBatch.Target {
        private final NativeBatch entries;

        Recorder(NativeBatch entries) {
            this.entries = entries;
        }

        @Override
        public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
            entries.deleteRange(table, from, to);
            note(table, from, to);
        }

        @Override
        public void put(Table table, Bytes key, Bytes value) {
            entries.put(table, key, value);
        }

        @Override
        public void delete(Table table, Bytes key) {
            entries.delete(table, key);
            note(table, key, key.concat(Bytes.wrap(new byte[1]))); // The next possible key.
        }

        private void note(Table table, Bytes from, @Nullable Bytes to) {
            Bytes name = Bytes.utf8(table.name());
            BytesWriter deletion = new BytesWriter(32)
                    .u8(to == null ? 0 : 1)
                    .varint(name.size())
                    .bytes(name)
                    .varint(from.size())
                    .bytes(from);
            if (to != null) {
                deletion.bytes(to);
            }
            entries.put(Database.RANGES, new BytesWriter(8).i64(deletions++).toBytes(), deletion.toBytes());
        }
    }

    /** Applies the changes in several batches. */
    void applyTo(GroupStore target, Consumer<WriteBatch> writer) {
        Copier copier = new Copier(target, writer);
        try (Cursor noted = changes.scan(Database.RANGES, Bytes.EMPTY, null)) {
            while (noted.next()) {
                BytesReader deletion = new BytesReader(noted.value());
                boolean isBounded = deletion.u8() == 1;
                Table table =
                        database.table(deletion.bytes((int) deletion.varint()).utf8());
                Bytes from = deletion.bytes((int) deletion.varint());
                copier.batch().deleteRange(table, from, isBounded ? deletion.rest() : null);
                copier.added(noted.value().size());
            }
        }
        copier.write();
        for (Table table : database.tables()) {
            if (!table.equals(Database.RANGES)) {
                try (Cursor entries = changes.scan(table, Bytes.EMPTY, null)) {
                    while (entries.next()) {
                        copier.batch().put(table, entries.key(), entries.value());
                        copier.added(entries.key().size() + entries.value().size());
                    }
                }
            }
        }
        copier.write();
    }

    private static final class Copier {
        private final GroupStore target;
        private final Consumer<WriteBatch> writer;
        private WriteBatch batch;
        private long bytes;

        Copier(GroupStore target, Consumer<WriteBatch> writer) {
            this.writer = writer;
            this.target = target;
            batch = target.batch();
        }

        WriteBatch batch() {
            return batch;
        }

        void added(long addedBytes) {
            bytes += addedBytes;
            if (bytes > COPIED_AT_ONCE_BYTES) {
                write();
            }
        }

        void write() {
            if (bytes > 0) {
                writer.accept(batch);
                batch = target.batch();
                bytes = 0;
            }
        }
    }
}
