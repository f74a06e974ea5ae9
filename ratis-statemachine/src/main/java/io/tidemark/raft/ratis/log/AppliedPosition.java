package io.tidemark.raft.ratis.log;

import io.tidemark.raft.RaftTables;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The last log entry whose changes a range contains.
 *
 * @param index -1 if no entry is applied
 * @param timeNanos the log time at that entry
 * @param groupNumber the number that the group's entries carry; 0 if it isn't known yet
 */
public record AppliedPosition(long index, long term, long timeNanos, long groupNumber) {
    public static final AppliedPosition NOTHING = new AppliedPosition(-1, 0, 0, 0);

    private static final Bytes KEY = Bytes.utf8("applied");
    private static final int VERSION = 1;

    /** Whether the range contains an applied entry, an installed snapshot, or its group's seed. */
    public static boolean isBegun(Reads reads) {
        return reads.get(RaftTables.GROUP_STATE, KEY) != null;
    }

    public static AppliedPosition read(Reads reads) {
        Bytes value = reads.get(RaftTables.GROUP_STATE, KEY);
        if (value == null) {
            return NOTHING;
        }
        BytesReader in = new BytesReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw new IllegalStateException("applied position of version " + version);
        }
        return new AppliedPosition(in.i64(), in.i64(), in.i64(), in.i64());
    }

    public void write(WriteBatch batch) {
        Bytes value = new BytesWriter(33)
                .u8(VERSION)
                .i64(index)
                .i64(term)
                .i64(timeNanos)
                .i64(groupNumber)
                .toBytes();
        batch.put(RaftTables.GROUP_STATE, KEY, value);
    }

    public TermIndex termIndex() {
        return TermIndex.valueOf(term, index);
    }
}
