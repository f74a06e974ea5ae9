package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.ratis.proto.RunningSum;
import io.tidemark.storage.BufferedBatch;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of all changes applied since the last comparison. It is kept only in memory, because a comparison
 * follows every start. The apply thread adds; any thread may read.
 */
final class RunningChecksum {
    /** A follower that is further behind is compared once it has caught up. */
    private static final int REMEMBERED_ENTRIES = 4096;

    private static final long MIXER = 0x9e3779b97f4a7c15L;

    /**
     * The sums after the latest entries, by index. Null until a comparison starts, so a sole voter computes nothing.
     */
    private int @Nullable [] sums;

    private long sinceIndex;
    private long index;

    /** Restarts the checksum after the given entry. */
    synchronized void restart(long at) {
        sums = new int[REMEMBERED_ENTRIES];
        sinceIndex = at;
        index = at;
    }

    /** The content was replaced: there is no checksum until the next {@link #restart}. */
    synchronized void clear() {
        sums = null;
    }

    synchronized void add(long entryIndex, WriteBatch batch) {
        if (sums != null) {
            Changes changes = new Changes();
            ((BufferedBatch) batch).copyTo(changes);
            sums[slot(entryIndex)] = Long.hashCode((sums[slot(index)] + changes.sum) * MIXER);
            index = entryIndex;
        }
    }

    synchronized Optional<RunningSum> latest() {
        return sums == null
                ? Optional.empty()
                : Optional.of(RunningSum.newBuilder()
                        .setSinceIndex(sinceIndex)
                        .setIndex(index)
                        .setSum(sums[slot(index)])
                        .build());
    }

    /** Whether another replica's sum equals this replica's sum at the same index; empty if that sum isn't known. */
    synchronized Optional<Boolean> matches(RunningSum other) {
        long at = other.getIndex();
        return sums == null || other.getSinceIndex() != sinceIndex || at > index || at <= index - REMEMBERED_ENTRIES
                ? Optional.empty()
                : Optional.of(sums[slot(at)] == other.getSum());
    }

    private static int slot(long index) {
        return Math.floorMod(index, REMEMBERED_ENTRIES);
    }

    /**
     * Sums the changes of one batch. The sum is order-independent, because the order of a batch's tables depends on
     * which tables apply has read.
     */
    private static final class Changes implements BufferedBatch.Target {
        private final CRC32C crc = new CRC32C();
        private long sum;

        @Override
        public void put(Table table, Bytes key, Bytes value) {
            add(1, table, key, ContentDigest.comparesValues(table) ? value : Bytes.EMPTY);
        }

        @Override
        public void delete(Table table, Bytes key) {
            add(2, table, key, Bytes.EMPTY);
        }

        @Override
        public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
            add(3, table, from, to == null ? Bytes.EMPTY : to);
        }

        private void add(int kind, Table table, Bytes key, Bytes value) {
            if (ContentDigest.compares(table)) {
                crc.reset();
                crc.update(key.array(), key.offset(), key.size());
                crc.update(value.array(), value.offset(), value.size());
                long place = (table.name().hashCode() * 31L + key.size()) * 4 + kind;
                long mixed = ((place << 32) | crc.getValue()) * MIXER;
                sum += mixed ^ (mixed >>> 29);
            }
        }
    }
}
