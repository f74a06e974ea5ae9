package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.MessagesRemoved;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import io.tidemark.stream.state.table.Totals;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Removes messages from a stream in two phases: callers mark messages, then {@link #commit} removes them together. One
 * instance per command and cause.
 */
public final class Removal {
    /** The approximate number of block bytes that one removal may read. */
    static final long MAX_READ = 32 << 20;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final TreeMap<Long, Marks> marked = new TreeMap<>();
    private final Map<Bytes, Taken> taken = new LinkedHashMap<>();
    private long count;
    private long bytes;
    private long bytesToRead;
    private boolean fromOldest;

    public Removal(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    /** The marked messages of one block: their offsets and, if known, their subjects and sizes. */
    private static final class Marks {
        private final BlockInfo info;
        private final BitSet all = new BitSet();
        private final BitSet unread = new BitSet();
        private final Map<Bytes, BitSet> bySubject = new LinkedHashMap<>();
        private long bytes;

        Marks(BlockInfo info) {
            this.info = info;
        }
    }

    /** The count and sequence range of the messages removed from one subject. */
    private static final class Taken {
        private long count;
        private long lowest = Long.MAX_VALUE;
        private long highest;
    }

    /** Visits each marked message and its sequence in ascending order. Reads each block once. */
    public void forEachMarked(ObjLongConsumer<MessageBlock.Walk> action) {
        for (Marks marks : marked.values()) {
            long block = marks.info.firstSequence();
            MessageBlock.Walk walk = content.blocks.block(batch, block).walk();
            while (walk.next()) {
                if (marks.all.get(walk.index())) {
                    action.accept(walk, block + walk.index());
                }
            }
        }
    }

    /** How many messages are marked. */
    long count() {
        return count;
    }

    /** Whether the message limit or the read budget is reached, so that further messages should wait. */
    public boolean isFull(long limit) {
        return count >= limit || bytesToRead >= MAX_READ;
    }

    public boolean mark(long sequence) {
        BlockInfo info = infoFor(sequence);
        return info != null && mark(info, sequence);
    }

    public boolean mark(BlockInfo info, long sequence) {
        if (!info.isAlive(sequence)) {
            return false;
        }
        Marks marks = marked.computeIfAbsent(info.firstSequence(), unused -> new Marks(info));
        int offset = (int) (sequence - info.firstSequence());
        if (marks.all.get(offset)) {
            return false;
        }
        marks.all.set(offset);
        bytesToRead += marks.unread.isEmpty() ? info.liveBytes() : 0;
        marks.unread.set(offset);
        count++;
        return true;
    }

    /** Marks a message whose subject is known. If the size is known too, the block need not be read. */
    boolean mark(Location place, Bytes subject) {
        Marks marks = marked.get(place.block());
        BlockInfo info = marks == null ? content.blocks.info(batch, place.block()) : marks.info;
        if (info == null || !mark(info, place.sequence())) {
            return false;
        }
        if (place.size() != SubjectSummary.UNKNOWN_SIZE) {
            Marks known = marks == null ? Objects.requireNonNull(marked.get(place.block())) : marks;
            int offset = (int) (place.sequence() - place.block());
            known.unread.clear(offset);
            bytesToRead -= known.unread.isEmpty() ? known.info.liveBytes() : 0;
            known.bySubject.computeIfAbsent(subject, unused -> new BitSet()).set(offset);
            known.bytes += place.size();
        }
        return true;
    }

    /** Marks a live message of known size that is no longer in the subject index. */
    void markUnindexed(Location place) {
        Marks marks = marked.computeIfAbsent(
                place.block(), block -> new Marks(Objects.requireNonNull(content.blocks.info(batch, block))));
        marks.all.set((int) (place.sequence() - place.block()));
        marks.bytes += place.size();
        count++;
    }

    /** Declares that the marked messages are the oldest of their subjects. */
    void fromOldest() {
        fromOldest = true;
    }

    /** The locations of a subject's oldest messages. */
    List<Location> oldest(Bytes subject, SubjectSummary summary, long limit) {
        return SubjectIndex.oldest(batch, content.stream, content.totals, subject, summary, limit);
    }

    /** Marks the oldest messages until both excesses are covered, up to {@code limit} messages. */
    void markOldest(long excessMessages, long excessBytes, long limit) {
        fromOldest();
        long messagesLeft = excessMessages;
        long bytesLeft = excessBytes;
        try (BlockLog.Blocks blocks = content.blocks.from(batch, content.totals.firstSequence)) {
            while ((messagesLeft > 0 || bytesLeft > 0) && !isFull(limit) && blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.live() <= messagesLeft || info.liveBytes() <= bytesLeft) {
                    markAll(info);
                    messagesLeft -= info.live();
                    bytesLeft -= info.liveBytes();
                    continue;
                }
                MessageBlock.Walk walk =
                        content.blocks.block(batch, info.firstSequence()).walk();
                while ((messagesLeft > 0 || bytesLeft > 0) && count < limit && walk.next()) {
                    if (mark(info, info.firstSequence() + walk.index())) {
                        messagesLeft--;
                        bytesLeft -= size(walk);
                    }
                }
            }
        }
    }

    /**
     * Marks up to about {@code limit} of the oldest messages stored at or before the cutoff, except those exempt from
     * {@code max_age}. Returns true if more remain.
     */
    public boolean markExpired(long cutoffNanos, long limit) {
        long first = content.totals.firstSequence;
        long from = Math.max(first, content.agedFrom);
        fromOldest = true;
        boolean more = markExpired(from, cutoffNanos, limit);
        fromOldest &= from == first && content.agedFrom <= first;
        return more;
    }

    private boolean markExpired(long from, long cutoffNanos, long limit) {
        boolean spares = false;
        try (BlockLog.Blocks blocks = content.blocks.from(batch, from)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.timeNanos() > cutoffNanos) {
                    return false;
                }
                if (isFull(limit)) {
                    return true;
                }
                boolean isOver = info.lastTimeNanos() <= cutoffNanos;
                if (isOver && info.ageless().isEmpty()) {
                    markAll(info);
                } else {
                    markOlder(info, cutoffNanos);
                }
                spares |= !info.ageless().isEmpty();
                fromOldest &= !spares || !content.appliesAtLeast(ApplyVersion.FORMAT_6);
                if (spares && isOver) {
                    content.agedFrom = info.lastSequence() + 1;
                    BytesWriter row = new BytesWriter(8).i64(content.agedFrom);
                    batch.put(
                            StreamTables.STATE,
                            StreamTables.stateKey(content.stream, StreamTables.AGED_ROW),
                            row.toBytes());
                }
            }
        }
        return false;
    }

    private void markOlder(BlockInfo info, long cutoffNanos) {
        MessageBlock.Walk walk =
                content.blocks.block(batch, info.firstSequence()).walk();
        while (walk.next()) {
            if (walk.timeNanos(info.timeNanos()) <= cutoffNanos
                    && !info.ageless().get(walk.index())) {
                mark(info, info.firstSequence() + walk.index());
            }
        }
    }

    /** Marks up to about {@code limit} messages below a sequence. Returns false if some remain. */
    boolean markBelow(long sequence, long limit) {
        fromOldest();
        try (BlockLog.Blocks blocks = content.blocks.from(batch, content.totals.firstSequence)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                if (info.firstSequence() >= sequence) {
                    return true;
                }
                if (isFull(limit)) {
                    return false;
                }
                if (info.lastSequence() < sequence) {
                    markAll(info);
                    continue;
                }
                for (long at = info.firstSequence(); at < sequence; at++) {
                    mark(info, at);
                }
                return true;
            }
        }
        return true;
    }

    private void markAll(BlockInfo info) {
        if (!marked.containsKey(info.firstSequence())) {
            Marks marks = new Marks(info);
            marks.all.set(0, info.count());
            marks.all.andNot(info.deleted());
            marks.unread.or(marks.all);
            marked.put(info.firstSequence(), marks);
            bytesToRead += info.liveBytes();
            count += info.live();
            return;
        }
        for (long at = info.nextLive(info.firstSequence()); at > 0; at = info.nextLive(at + 1)) {
            mark(info, at);
            if (at == info.lastSequence()) {
                return;
            }
        }
    }

    /** Removes all messages at once and returns their number. The next message gets {@code nextSequence}. */
    long removeAll(Cause cause, long nextSequence) {
        Totals totals = content.totals;
        long removed = totals.messages;
        long first = totals.firstSequence;
        long last = totals.lastSequence;
        content.blocks.clear(batch);
        content.subjects.clear(batch);
        totals.deadBytes = 0;
        totals.messages = 0;
        totals.bytes = 0;
        totals.subjects = 0;
        totals.lastSequence = nextSequence - 1;
        totals.firstSequence = nextSequence;
        totals.emptied |= cause == Cause.PURGE;
        totals.write(batch, content.stream);
        if (nextSequence - 1 > last || removed > 0) {
            report(cause, List.of(new SequenceRange(first, Math.max(last, nextSequence - 1))));
        }
        return removed;
    }

    /**
     * Removes all messages below a sequence and rebuilds the index from the few that remain, so the cost depends only
     * on the remaining messages. Returns the number removed.
     */
    long keepFrom(Cause cause, long sequence) {
        Totals totals = content.totals;
        long messages = totals.messages;
        SequenceRange range = new SequenceRange(totals.firstSequence, sequence - 1);
        List<BlockInfo> staying = new ArrayList<>();
        try (BlockLog.Blocks blocks = content.blocks.from(batch, sequence)) {
            while (blocks.next()) {
                staying.add(blocks.info());
            }
        }
        content.subjects.clear(batch);
        content.blocks.clearBelow(
                batch, staying.isEmpty() ? sequence : staying.get(0).firstSequence());
        totals.messages = 0;
        totals.bytes = 0;
        totals.subjects = 0;
        totals.deadBytes = 0;
        staying.forEach(info -> keep(info, sequence));
        totals.firstSequence =
                totals.messages == 0 ? totals.lastSequence + 1 : content.blocks.nextLive(batch, sequence);
        totals.write(batch, content.stream);
        report(cause, List.of(range));
        return messages - totals.messages;
    }

    /** Counts and indexes a block's messages from a sequence on, and deletes the earlier ones. */
    private void keep(BlockInfo info, long from) {
        Totals totals = content.totals;
        BitSet gone = new BitSet();
        gone.set(0, (int) Math.max(0, from - info.firstSequence()));
        Map<Bytes, List<Location>> bySubject = new TreeMap<>();
        long bytesBefore = totals.bytes;
        MessageBlock.Walk walk =
                content.blocks.block(batch, info.firstSequence()).walk();
        while (walk.next()) {
            long sequence = info.firstSequence() + walk.index();
            if (sequence < from || !info.isAlive(sequence)) {
                continue;
            }
            Location place = new Location(sequence, info.firstSequence(), size(walk));
            bySubject
                    .computeIfAbsent(walk.subjectBytes(), unused -> new ArrayList<>())
                    .add(place);
            totals.messages++;
            totals.bytes += place.size();
        }
        bySubject.forEach((subject, places) -> index(Bytes.wrap(subject.toArray()), places));
        BlockInfo left = info.without(gone, info.liveBytes() - totals.bytes + bytesBefore);
        totals.deadBytes += left.live() > 0 ? left.deadBytes() : 0;
        content.blocks.update(batch, left);
    }

    /** @param places all in the same block */
    private void index(Bytes subject, List<Location> places) {
        SubjectSummary known = content.subjects.find(batch, subject);
        content.totals.subjects += known == null ? 1 : 0;
        Location first = places.get(0);
        BitSet offsets = new BitSet();
        places.forEach(place -> offsets.set((int) (place.sequence() - place.block())));
        content.subjects.add(batch, subject, known, first.block(), offsets, first, places.get(places.size() - 1));
    }

    /** Removes the marked messages and returns their number. */
    public long commit(Cause cause) {
        if (count == 0) {
            return 0;
        }
        List<SequenceRange> ranges = new ArrayList<>();
        for (Marks marks : marked.values()) {
            collectRanges(marks, ranges);
            read(marks);
            remove(marks);
        }
        Totals totals = content.totals;
        for (Map.Entry<Bytes, Taken> entry : taken.entrySet()) {
            Taken of = entry.getValue();
            if (!content.subjects.settle(batch, entry.getKey(), of.count, of.lowest, of.highest, fromOldest)) {
                totals.subjects--;
            }
        }
        totals.messages -= count;
        totals.bytes -= bytes;
        if (totals.messages < 0 || totals.bytes < 0 || totals.subjects < 0) {
            throw new IllegalStateException("stream " + content.stream + ": less than nothing is left");
        }
        if (totals.messages == 0) {
            totals.firstSequence = totals.lastSequence + 1;
        } else if (ranges.get(0).first() <= totals.firstSequence) {
            // Search from after the removed range: searching within it would scan all the deleted block rows.
            totals.firstSequence = content.blocks.nextLive(batch, ranges.get(0).last() + 1);
        }
        totals.write(batch, content.stream);
        report(cause, ranges);
        return count;
    }

    /** Reports the removed ranges to the leader and the consumers. */
    void report(Cause cause, List<SequenceRange> ranges) {
        MessagesRemoved removed = new MessagesRemoved(content.stream, cause, ranges);
        effects.add(removed);
        if (content.consumers.count() > 0) {
            long firstSequence = content.totals.state(0).firstSequence();
            content.consumers.removed(position, removed, batch, firstSequence, effects);
        }
    }

    private void read(Marks marks) {
        if (marks.unread.isEmpty()) {
            return;
        }
        MessageBlock.Walk walk =
                content.blocks.block(batch, marks.info.firstSequence()).walk();
        Bytes subject = Bytes.EMPTY;
        BitSet offsets = new BitSet();
        while (walk.next()) {
            if (!marks.unread.get(walk.index())) {
                continue;
            }
            Bytes next = walk.subjectBytes();
            if (!next.equals(subject)) {
                subject = next;
                offsets = marks.bySubject.computeIfAbsent(subject, unused -> new BitSet());
            }
            offsets.set(walk.index());
            marks.bytes += size(walk);
        }
    }

    private void remove(Marks marks) {
        long block = marks.info.firstSequence();
        BlockInfo left = marks.info.without(marks.all, marks.bytes);
        boolean whole = left.live() == 0;
        for (Map.Entry<Bytes, BitSet> entry : marks.bySubject.entrySet()) {
            BitSet offsets = entry.getValue();
            if (whole) {
                content.subjects.drop(batch, entry.getKey(), block);
            } else {
                content.subjects.remove(batch, entry.getKey(), block, offsets);
            }
            Taken of = taken.computeIfAbsent(entry.getKey(), unused -> new Taken());
            of.count += offsets.cardinality();
            of.lowest = Math.min(of.lowest, block + offsets.nextSetBit(0));
            of.highest = Math.max(of.highest, block + offsets.length() - 1);
        }
        bytes += marks.bytes;
        content.totals.deadBytes += whole ? -marks.info.deadBytes() : marks.bytes;
        content.blocks.update(batch, left);
    }

    private static void collectRanges(Marks marks, List<SequenceRange> ranges) {
        long block = marks.info.firstSequence();
        int end;
        for (int start = marks.all.nextSetBit(0); start >= 0; start = marks.all.nextSetBit(end)) {
            end = marks.all.nextClearBit(start);
            SequenceRange before = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            if (before != null && before.last() + 1 == block + start) {
                ranges.set(ranges.size() - 1, new SequenceRange(before.first(), block + end - 1));
            } else {
                ranges.add(new SequenceRange(block + start, block + end - 1));
            }
        }
    }

    private @Nullable BlockInfo infoFor(long sequence) {
        Map.Entry<Long, Marks> before = marked.floorEntry(sequence);
        if (before != null && before.getValue().info.holds(sequence)) {
            return before.getValue().info;
        }
        return content.blocks.holding(batch, sequence);
    }

    private long size(MessageBlock.Walk walk) {
        return Limits.messageBytes(content.config.storage(), walk.subjectSize(), walk.headerSize(), walk.payloadSize());
    }
}
