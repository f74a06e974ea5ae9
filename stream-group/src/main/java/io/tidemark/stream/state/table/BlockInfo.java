package io.tidemark.stream.state.table;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.BitSet;

/**
 * A block's metadata, stored separately so that the block need not be read. A block's messages have consecutive
 * sequences. The bit sets must not be modified.
 *
 * <p>Row version 1 has a single timestamp and no {@code ageless} messages; version 2 lacks {@code deadBytes}. The
 * lowest sufficient version is written.
 *
 * @param count the number of messages that the block was written with
 * @param timeNanos the timestamp of the oldest message
 * @param lastTimeNanos the timestamp of the newest message
 * @param liveBytes the live messages' contribution to the stream's byte count
 * @param deadBytes the size of the deleted messages, excluding those deleted before this field existed
 * @param checksum the block's checksum
 * @param index with {@code term}, identifies the log entry that wrote the block's bytes
 * @param ageless offsets of the messages exempt from {@code max_age}
 * @param deleted offsets of the deleted messages
 */
public record BlockInfo(
        long firstSequence,
        int count,
        long timeNanos,
        long lastTimeNanos,
        long liveBytes,
        long deadBytes,
        int checksum,
        long index,
        long term,
        BitSet ageless,
        BitSet deleted) {
    private static final int SMALL_BYTES = 32 << 10;
    private static final int VERSION = 1;
    private static final int TIMED_VERSION = 2;
    private static final int WASTED_VERSION = 3;

    public static BlockInfo of(
            long firstSequence, long liveBytes, MessageBlock block, BitSet ageless, Position position) {
        long oldest = position.timeNanos();
        long newest = position.timeNanos();
        if (block.isTimed()) {
            oldest = Long.MAX_VALUE;
            newest = Long.MIN_VALUE;
            MessageBlock.Walk walk = block.walk();
            while (walk.next()) {
                oldest = Math.min(oldest, walk.timeNanos(0));
                newest = Math.max(newest, walk.timeNanos(0));
            }
        }
        return new BlockInfo(
                firstSequence,
                block.count(),
                oldest,
                newest,
                liveBytes,
                0,
                checksumOf(block.bytes()),
                position.index(),
                position.term(),
                ageless,
                new BitSet());
    }

    public static BlockInfo decode(long firstSequence, Bytes bytes) {
        BytesReader reader = new BytesReader(bytes);
        int version = reader.u8();
        if (version < VERSION || version > WASTED_VERSION) {
            throw new IllegalArgumentException(
                    "block info: version " + version + " expected " + VERSION + " to " + WASTED_VERSION);
        }
        int count = (int) reader.varint();
        long timeNanos = reader.i64();
        return new BlockInfo(
                firstSequence,
                count,
                timeNanos,
                version == VERSION ? timeNanos : timeNanos + reader.varint(),
                reader.varint(),
                version < WASTED_VERSION ? 0 : reader.varint(),
                reader.i32(),
                reader.varint(),
                reader.varint(),
                version == VERSION ? new BitSet() : offsets(reader.bytes((int) reader.varint())),
                offsets(reader.rest()));
    }

    private static BitSet offsets(Bytes encoded) {
        return encoded.isEmpty() ? new BitSet() : Offsets.decode(encoded);
    }

    Bytes encode() {
        boolean isPlain = lastTimeNanos == timeNanos && ageless.isEmpty() && deadBytes == 0;
        BytesWriter writer = new BytesWriter(40)
                .u8(isPlain ? VERSION : deadBytes == 0 ? TIMED_VERSION : WASTED_VERSION)
                .varint(count)
                .i64(timeNanos);
        if (!isPlain) {
            writer.varint(lastTimeNanos - timeNanos);
        }
        writer.varint(liveBytes);
        if (deadBytes > 0) {
            writer.varint(deadBytes);
        }
        writer.i32(checksum).varint(index).varint(term);
        if (!isPlain) {
            Bytes spared = ageless.isEmpty() ? Bytes.EMPTY : Offsets.encode(ageless);
            writer.varint(spared.size()).bytes(spared);
        }
        if (!deleted.isEmpty()) {
            writer.bytes(Offsets.encode(deleted));
        }
        return writer.toBytes();
    }

    /** A copy in which the message with this sequence is exempt from {@code max_age}. */
    public BlockInfo withAgeless(long sequence) {
        BitSet all = (BitSet) ageless.clone();
        all.set((int) (sequence - firstSequence));
        return new BlockInfo(
                firstSequence,
                count,
                timeNanos,
                lastTimeNanos,
                liveBytes,
                deadBytes,
                checksum,
                index,
                term,
                all,
                deleted);
    }

    public BlockInfo without(BitSet removed, long removedBytes) {
        BitSet all = (BitSet) deleted.clone();
        all.or(removed);
        return new BlockInfo(
                firstSequence,
                count,
                timeNanos,
                lastTimeNanos,
                liveBytes - removedBytes,
                deadBytes + removedBytes,
                checksum,
                index,
                term,
                ageless,
                all);
    }

    BlockInfo rewritten(Bytes block, Position position) {
        return new BlockInfo(
                firstSequence,
                count,
                timeNanos,
                lastTimeNanos,
                liveBytes,
                deadBytes,
                checksumOf(block),
                position.index(),
                position.term(),
                ageless,
                deleted);
    }

    /** Whether the block is small enough to merge with adjacent blocks. */
    public boolean isSmall() {
        return liveBytes < SMALL_BYTES;
    }

    public int live() {
        return count - deleted.cardinality();
    }

    public long lastSequence() {
        return firstSequence + count - 1;
    }

    /** Whether the sequence is within the block's range. */
    public boolean holds(long sequence) {
        return sequence >= firstSequence && sequence <= lastSequence();
    }

    public boolean isAlive(long sequence) {
        return holds(sequence) && !deleted.get((int) (sequence - firstSequence));
    }

    /** The first live sequence at or after this one; 0 if the block has none. */
    public long nextLive(long sequence) {
        int offset = deleted.nextClearBit((int) Math.max(0, sequence - firstSequence));
        return offset < count ? firstSequence + offset : 0;
    }

    /** The live sequence that has {@code count} live ones before it in the block. */
    long liveAfter(long count) {
        long sequence = nextLive(firstSequence);
        for (long i = 0; i < count; i++) {
            sequence = nextLive(sequence + 1);
        }
        return sequence;
    }

    /** The last live sequence at or before this one; 0 if the block has none. */
    public long previousLive(long sequence) {
        int offset = deleted.previousClearBit((int) Math.min(count - 1L, sequence - firstSequence));
        return offset < 0 ? 0 : firstSequence + offset;
    }

    /** How many live messages there are at or after a sequence. */
    public int liveFrom(long sequence) {
        if (sequence <= firstSequence) {
            return live();
        }
        if (sequence > lastSequence()) {
            return 0;
        }
        int offset = (int) (sequence - firstSequence);
        return count
                - offset
                - (deleted.isEmpty() ? 0 : deleted.get(offset, count).cardinality());
    }

    private static int checksumOf(Bytes block) {
        return new BytesReader(block.slice(1, 5)).i32();
    }
}
