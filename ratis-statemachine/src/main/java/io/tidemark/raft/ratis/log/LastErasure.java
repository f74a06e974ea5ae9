package io.tidemark.raft.ratis.log;

import io.tidemark.raft.RaftTables;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;

/**
 * The index of a group's last entry that erased data. Stored as a row of the content, so that it reaches snapshots and
 * new leaders too.
 *
 * @param index 0 for none
 * @param paddedIndex the last erasing entry for which {@code LogPadding} has completed
 */
public record LastErasure(long index, long paddedIndex) {
    public static final LastErasure NOTHING = new LastErasure(0, 0);

    private static final Bytes KEY = Bytes.utf8("erased");

    public static LastErasure read(Reads reads) {
        Bytes value = reads.get(RaftTables.GROUP_STATE, KEY);
        if (value == null) {
            return NOTHING;
        }
        BytesReader in = new BytesReader(value);
        return new LastErasure(in.i64(), in.i64());
    }

    public void write(WriteBatch batch) {
        batch.put(
                RaftTables.GROUP_STATE,
                KEY,
                new BytesWriter(16).i64(index).i64(paddedIndex).toBytes());
    }

    public boolean needsPadding() {
        return index > paddedIndex;
    }
}
