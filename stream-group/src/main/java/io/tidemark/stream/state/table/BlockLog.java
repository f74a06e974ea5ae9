package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.BLOCKS;
import static io.tidemark.stream.state.table.StreamTables.BLOCK_INFO;

import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores one stream's messages as blocks. Sequences are consecutive within a block, with gaps only between blocks. A
 * few recently used blocks are cached. Not thread-safe.
 */
public final class BlockLog {
    private static final int KEPT_BLOCKS = 8;
    /** The memory limit for the arrays of the cached blocks. */
    private static final long MAX_KEPT_BYTES = 512 << 10;

    private static final int KEPT_INFOS = 512;
    private static final long INFO_BYTES = 250;

    private final int stream;
    private final Totals totals;
    private final Map<Long, MessageBlock> kept = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, MessageBlock> eldest) {
            return size() > KEPT_BLOCKS || size() > 1 && keptBytes(values()) > MAX_KEPT_BYTES;
        }
    };

    /** A cache of block metadata; null in a read-only instance, because the writer may change the rows. */
    private final @Nullable TreeMap<Long, BlockInfo> infos;

    private final ReadBlocks read;
    /** Whether new blocks are written as {@link CompressedBlocks}. */
    private final BooleanSupplier packs;

    private BlockLog(
            int stream,
            Totals totals,
            @Nullable TreeMap<Long, BlockInfo> infos,
            ReadBlocks read,
            BooleanSupplier packs) {
        this.stream = stream;
        this.totals = totals;
        this.infos = infos;
        this.read = read;
        this.packs = packs;
    }

    /** The instance for the stream's state machine, through which all changes go. */
    public static BlockLog owning(int stream, Totals totals, BooleanSupplier packs) {
        return new BlockLog(stream, totals, new TreeMap<>(), ReadBlocks.NONE, packs);
    }

    public static BlockLog reading(int stream, Totals totals, ReadBlocks read) {
        return new BlockLog(stream, totals, null, read, () -> false);
    }

    public Totals totals() {
        return totals;
    }

    private static long keptBytes(Collection<MessageBlock> blocks) {
        long bytes = 0;
        for (MessageBlock block : blocks) {
            bytes += block.bytes().array().length;
        }
        return bytes;
    }

    /** The state machine's instance lives as long as its stream, so it must not hold a large message. */
    private void keep(long firstSequence, MessageBlock block) {
        if (infos != null && block.bytes().size() > (long) block.count() * LargeBudget.LARGE_BYTES) {
            kept.remove(firstSequence);
        } else {
            kept.put(firstSequence, block);
        }
    }

    private void remember(BlockInfo info) {
        if (infos != null) {
            if (infos.size() >= KEPT_INFOS) {
                infos.clear();
            }
            infos.put(info.firstSequence(), info);
        }
    }

    /** The caller must write the totals afterwards. */
    public void append(WriteBatch batch, BlockInfo info, MessageBlock block) {
        Bytes key = key(info.firstSequence());
        batch.put(BLOCKS, key, packs.getAsBoolean() ? CompressedBlocks.pack(block.bytes()) : block.bytes());
        batch.put(BLOCK_INFO, key, info.encode());
        totals.longestBlock = Math.max(totals.longestBlock, info.count());
        totals.smallBlocks += info.isSmall() ? 1 : 0;
        keep(info.firstSequence(), block);
        remember(info);
    }

    /** Writes the updated metadata, or deletes the block if no live message remains. */
    public void update(WriteBatch batch, BlockInfo info) {
        Bytes key = key(info.firstSequence());
        if (info.live() > 0) {
            batch.put(BLOCK_INFO, key, info.encode());
            remember(info);
        } else {
            drop(batch, info);
        }
    }

    public void drop(WriteBatch batch, BlockInfo info) {
        Bytes key = key(info.firstSequence());
        if (infos != null) {
            infos.remove(info.firstSequence());
        }
        batch.delete(BLOCK_INFO, key);
        batch.delete(BLOCKS, key);
        kept.remove(info.firstSequence());
    }

    /** Overwrites a deleted message's headers and payload with zeros. Does nothing if the block was deleted. */
    public void erase(WriteBatch batch, long firstSequence, long sequence, Position position) {
        BlockInfo info = info(batch, firstSequence);
        if (info == null) {
            return;
        }
        MessageBlock old = block(batch, firstSequence);
        MessageBlock.Builder builder = new MessageBlock.Builder(old.bytes().size());
        MessageBlock.Walk walk = old.walk();
        while (walk.next()) {
            if (firstSequence + walk.index() == sequence) {
                builder.add(walk.subjectBytes(), zeros(walk.headerSize()), zeros(walk.payloadSize()));
            } else {
                builder.addRecord(walk.record());
            }
            if (old.isTimed()) {
                builder.at(walk.timeNanos(0));
            }
        }
        MessageBlock erased = builder.build();
        append(batch, info.rewritten(erased.bytes(), position), erased);
    }

    private static Bytes zeros(int size) {
        return Bytes.wrap(new byte[size]);
    }

    /** The sequence of the {@code count}-th newest message; the first sequence if the stream has no more than that. */
    public long newest(Reads reads, long count) {
        if (Long.compareUnsigned(count, totals.messages) >= 0) {
            return totals.firstSequence;
        }
        if (!totals.hasGaps() && !totals.mayOverlap()) {
            return totals.lastSequence - count + 1;
        }
        return count <= totals.messages / 2
                ? newestFromTheEnd(reads, count)
                : oldestFromTheStart(reads, totals.messages - count);
    }

    private long newestFromTheEnd(Reads reads, long count) {
        long left = count;
        try (Blocks blocks = backwardFrom(reads, totals.lastSequence)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.live() >= left) {
                    return info.liveAfter(info.live() - left);
                }
                left -= info.live();
            }
        }
        throw new IllegalStateException("stream " + stream + ": fewer messages than " + totals.messages);
    }

    private long oldestFromTheStart(Reads reads, long before) {
        long left = before;
        try (Blocks blocks = from(reads, totals.firstSequence)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.live() > left) {
                    return info.liveAfter(left);
                }
                left -= info.live();
            }
        }
        throw new IllegalStateException("stream " + stream + ": fewer messages than " + totals.messages);
    }

    /** Counts the messages at or after a sequence. Counting may stop once {@code most} is reached. */
    public long countFrom(Reads reads, long sequence, long most) {
        if (!totals.hasGaps()) {
            return totals.lastSequence - Math.max(sequence, totals.firstSequence) + 1;
        }
        long count = 0;
        try (Blocks blocks = from(reads, sequence)) {
            while (count < most && blocks.next()) {
                count += blocks.info().liveFrom(sequence);
            }
        }
        return count;
    }

    /** Drops the blocks that start below a sequence. */
    public void clearBelow(WriteBatch batch, long sequence) {
        batch.deleteRange(BLOCKS, key(0), key(sequence));
        batch.deleteRange(BLOCK_INFO, key(0), key(sequence));
        kept.keySet().removeIf(block -> block < sequence);
        if (infos != null) {
            infos.headMap(sequence).clear();
        }
    }

    public void clear(WriteBatch batch) {
        Bytes prefix = StreamTables.prefix(stream);
        batch.deleteRange(BLOCKS, prefix, prefix.prefixEnd());
        batch.deleteRange(BLOCK_INFO, prefix, prefix.prefixEnd());
        dropCache();
    }

    public long cachedBytes() {
        return keptBytes(kept.values()) + (infos == null ? 0 : INFO_BYTES * infos.size());
    }

    public void dropCache() {
        kept.clear();
        if (infos != null) {
            infos.clear();
        }
    }

    /** The block whose range contains the sequence; null if there is none. */
    public @Nullable BlockInfo holding(Reads reads, long sequence) {
        if (totals.mayOverlap()) {
            return holdingAmongOverlaps(reads, sequence);
        }
        BlockInfo known = used(sequence);
        if (known != null) {
            return known;
        }
        try (Cursor cursor = reads.scanBackward(BLOCK_INFO, key(totals.lowestStart(sequence)), key(sequence + 1))) {
            BlockInfo info = cursor.next() ? decode(cursor) : null;
            if (info == null || !info.holds(sequence)) {
                return null;
            }
            remember(info);
            return info;
        }
    }

    /** The block in which the sequence is live, or else the outermost block whose range contains the sequence. */
    private @Nullable BlockInfo holdingAmongOverlaps(Reads reads, long sequence) {
        BlockInfo found = null;
        try (Cursor cursor = reads.scanBackward(BLOCK_INFO, key(totals.lowestStart(sequence)), key(sequence + 1))) {
            while ((found == null || !found.isAlive(sequence)) && cursor.next()) {
                BlockInfo info = decode(cursor);
                found = info.holds(sequence) ? info : found;
            }
        }
        return found;
    }

    /** The last block that starts at or before the sequence; null if there is none. */
    public @Nullable BlockInfo atOrBefore(Reads reads, long sequence) {
        if (sequence < 1) {
            return null;
        }
        try (Cursor cursor = reads.scanBackward(BLOCK_INFO, key(0), key(sequence + 1))) {
            return cursor.next() ? decode(cursor) : null;
        }
    }

    public @Nullable BlockInfo info(Reads reads, long firstSequence) {
        BlockInfo known = infos == null ? null : infos.get(firstSequence);
        if (known != null) {
            return known;
        }
        Bytes value = reads.get(BLOCK_INFO, key(firstSequence));
        BlockInfo found = value == null ? null : BlockInfo.decode(firstSequence, value);
        if (found != null) {
            remember(found);
        }
        return found;
    }

    /** Iterates over the blocks, starting with the one that contains the sequence. Must be closed. */
    public Blocks from(Reads reads, long sequence) {
        BlockInfo first = holding(reads, sequence);
        return first == null
                ? startingFrom(reads, sequence)
                : new Blocks(first, () -> rowsFrom(reads, first.firstSequence() + 1));
    }

    /** Iterates over the blocks that start at or after the sequence. Must be closed. */
    public Blocks startingFrom(Reads reads, long start) {
        return new Blocks(null, () -> rowsFrom(reads, start));
    }

    private Cursor rowsFrom(Reads reads, long start) {
        return reads.scan(BLOCK_INFO, key(start), StreamTables.prefix(stream).prefixEnd());
    }

    /** Iterates backward over the blocks that start at or before the sequence. Must be closed. */
    public Blocks backwardFrom(Reads reads, long sequence) {
        return new Blocks(null, () -> reads.scanBackward(BLOCK_INFO, key(0), key(sequence + 1)));
    }

    public MessageBlock block(Reads reads, long firstSequence) {
        MessageBlock known = kept.get(firstSequence);
        if (known != null) {
            return known;
        }
        Bytes value = reads.get(BLOCKS, key(firstSequence));
        if (value == null) {
            throw new IllegalStateException("stream " + stream + ": block " + firstSequence + " is missing");
        }
        MessageBlock block = MessageBlock.parse(CompressedBlocks.unpack(value));
        keep(firstSequence, block);
        return block;
    }

    /** Returns null if the message does not exist. */
    public @Nullable StoredMessage find(Reads reads, long sequence) {
        BlockInfo info = holding(reads, sequence);
        if (info == null || !info.isAlive(sequence)) {
            return null;
        }
        return message(walkTo(reads, info, sequence), info);
    }

    /** The message at a location from the subject index. The message must exist. */
    public StoredMessage at(Reads reads, SubjectSummary.Location place) {
        BlockInfo info = info(reads, place.block());
        if (info == null || !info.isAlive(place.sequence())) {
            throw new IllegalStateException("stream " + stream + ": no message at " + place);
        }
        return message(walkTo(reads, info, place.sequence()), info);
    }

    /** A walk positioned at the message. */
    public MessageBlock.Walk walkTo(Reads reads, BlockInfo info, long sequence) {
        MessageBlock block = read.find(
                new ReadBlocks.Version(stream, info.firstSequence(), info.index(), info.term(), info.checksum()),
                () -> block(reads, info.firstSequence()));
        int offset = (int) (sequence - info.firstSequence());
        if (offset >= block.count()) {
            throw new IllegalStateException("stream " + stream + ": block " + info + " ends before " + sequence);
        }
        return block.walkTo(offset);
    }

    /** The message at the walk's current position, which must be valid. */
    public static StoredMessage message(MessageBlock.@Nullable Walk walk, @Nullable BlockInfo info) {
        if (walk == null || info == null) {
            throw new IllegalStateException("not at a message");
        }
        return new StoredMessage(
                info.firstSequence() + walk.index(),
                walk.timeNanos(info.timeNanos()),
                walk.subject(),
                walk.headers(),
                walk.payload());
    }

    /** The first live sequence at or after this one; 0 if there is none. */
    public long nextLive(Reads reads, long sequence) {
        long from = sequence;
        for (BlockInfo info = begun(reads, from); info != null; info = begun(reads, from)) {
            long found = info.nextLive(from);
            if (found > 0) {
                return found;
            }
            from = info.lastSequence() + 1;
        }
        try (Blocks blocks = from(reads, from)) {
            while (blocks.next()) {
                long found = blocks.info().nextLive(from);
                if (found > 0) {
                    return found;
                }
            }
            return 0;
        }
    }

    /** The block that contains the sequence, if found without a scan: a cached block or one that starts there. */
    private @Nullable BlockInfo begun(Reads reads, long sequence) {
        BlockInfo known = used(sequence);
        return known != null ? known : info(reads, sequence);
    }

    private @Nullable BlockInfo used(long sequence) {
        Map.Entry<Long, BlockInfo> known = infos == null || totals.mayOverlap() ? null : infos.floorEntry(sequence);
        return known != null && known.getValue().holds(sequence) ? known.getValue() : null;
    }

    /** The last live sequence at or before this one; 0 if there is none. */
    public long previousLive(Reads reads, long sequence) {
        try (Blocks blocks = backwardFrom(reads, sequence)) {
            while (blocks.next()) {
                long found = blocks.info().previousLive(sequence);
                if (found > 0) {
                    return found;
                }
            }
            return 0;
        }
    }

    private Bytes key(long sequence) {
        return StreamTables.sequenceKey(stream, sequence);
    }

    private static BlockInfo decode(Cursor cursor) {
        return BlockInfo.decode(new BytesReader(cursor.key().slice(4, 12)).i64(), cursor.value());
    }

    /**
     * Iterates over blocks, starting before the first. Most iterations stop at an already known block and never open a
     * cursor.
     */
    public static final class Blocks implements AutoCloseable {
        private final Supplier<Cursor> rest;
        private @Nullable BlockInfo first;
        private @Nullable BlockInfo current;
        private @Nullable Cursor cursor;

        private Blocks(@Nullable BlockInfo first, Supplier<Cursor> rest) {
            this.first = first;
            this.rest = rest;
        }

        public boolean next() {
            current = first;
            first = null;
            if (current == null) {
                Cursor rows = cursor == null ? rest.get() : cursor;
                cursor = rows;
                current = rows.next() ? decode(rows) : null;
            }
            return current != null;
        }

        public BlockInfo info() {
            return Objects.requireNonNull(current);
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
            }
        }
    }
}
