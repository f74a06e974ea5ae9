package io.tidemark.raft.ratis;

import io.tidemark.raft.RaftTables;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/**
 * A group's last entry that has erased something, as a row of its content: so a snapshot and a new leader know of it too.
 *
 * @param index 0 for none
 * @param paddedIndex the last such entry that {@link LogPadding} has followed
 */
record Erased(long index, long paddedIndex) {
    static final Erased NOTHING = new Erased(0, 0);

    private static final Bytes KEY = Bytes.utf8("erased");

    static Erased read(Reads reads) {
        Bytes value = reads.get(RaftTables.GROUP_STATE, KEY);
        if (value == null) {
            return NOTHING;
        }
        BytesReader in = new BytesReader(value);
        return new Erased(in.i64(), in.i64());
    }

    void write(WriteBatch batch) {
        batch.put(
                RaftTables.GROUP_STATE,
                KEY,
                new BytesWriter(16).i64(index).i64(paddedIndex).toBytes());
    }

    boolean needsPadding() {
        return index > paddedIndex;
    }
}
