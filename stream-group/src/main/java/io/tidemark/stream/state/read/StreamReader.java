package io.tidemark.stream.state.read;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.DeadLetters;
import io.tidemark.stream.state.table.DueTable;
import io.tidemark.stream.state.table.ReadBlocks;
import io.tidemark.stream.state.table.RemovalRows;
import io.tidemark.stream.state.table.StagedBatches;
import io.tidemark.stream.state.table.StoredBlock;
import io.tidemark.stream.state.table.StreamHalt;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one stream holds, as one view, batch or store sees it. Sequences are 1-based; 0 means none. Used by one thread; the
 * caller keeps the underlying view open as long as it is used.
 */
public final class StreamReader {
    /** A filter that so many subjects pass, or more, is served by reading all blocks. */
    private static final int MAX_MERGED_SUBJECTS = 64;

    private final Reads reads;
    private final int stream;
    private final ReadBlocks read;
    private final Sight sight;
    private final boolean hidesPendingDeletes;
    private @Nullable BlockLog blocks;
    private @Nullable PendingDeletes pendingDeletes;

    /** How many more subjects {@link #lastSequence} may walk. Once that is negative, its result doesn't hold. */
    public long subjectsToSearch = Long.MAX_VALUE;

    /** What a reader makes of messages that are about to be removed. */
    private enum Sight {
        /** Finds them; {@link #pendingDeletes} tells which a consumer must not get. */
        STORED,
        /** Hides them, but for the {@link PendingExpiry} ones. */
        APPLY,
        CLIENT,
        CLIENT_OF_INTEREST
    }

    public StreamReader(Reads reads, int stream) {
        this(reads, stream, ReadBlocks.NONE, Sight.STORED);
    }

    private StreamReader(Reads reads, int stream, ReadBlocks read, Sight sight) {
        this.reads = reads;
        this.stream = stream;
        this.read = read;
        this.sight = sight;
        hidesPendingDeletes = sight != Sight.STORED;
    }

    /**
     * A reader that neither finds nor scans what is {@link PendingDeletes}.
     *
     * @param read of all streams
     * @param retainsByInterest false where the stream is known not to: that saves a row's read
     */
    public static StreamReader forClients(Reads reads, int stream, ReadBlocks read, boolean retainsByInterest) {
        return new StreamReader(reads, stream, read, retainsByInterest ? Sight.CLIENT_OF_INTEREST : Sight.CLIENT);
    }

    /** The reader by which apply decides. */
    public StreamReader hidingPendingDeletes() {
        return new StreamReader(reads, stream, read, Sight.APPLY);
    }

    public PendingDeletes pendingDeletes() {
        if (pendingDeletes == null) {
            PendingExpiry pendingExpiry = sight == Sight.APPLY
                    ? null
                    : PendingExpiry.find(reads, stream, blocks(), sight == Sight.CLIENT_OF_INTEREST);
            pendingDeletes = new PendingDeletes(
                    reads, stream, blocks().totals(), blocks().totals().mayHoldPendingDeletes(), pendingExpiry);
        }
        return pendingDeletes;
    }

    /** The config that apply uses; null before the first {@code Configure}. */
    public @Nullable StreamConfig config() {
        Configure configured = StreamTables.configured(reads, stream);
        return configured == null ? null : configured.config();
    }

    /** The size of the stream's messages, as {@link #state} says. */
    public long bytes() {
        return totals().bytes;
    }

    /** The size of the messages of atomic batches that aren't committed yet. */
    public long stagedBytes() {
        StagedBatches batches = new StagedBatches(stream);
        batches.open(reads);
        return batches.bytes();
    }

    /** The size of the dead letters that wait for other streams. */
    public long deadLetterBytes() {
        return DeadLetters.waitingBytes(reads, stream);
    }

    /** The highest meta revision that a configuration command carried; apply refuses older ones. */
    public long metaRevision() {
        return totals().metaRevision;
    }

    /** True where something is left to be removed or repaired: {@code Free} goes on with it. */
    public boolean needsFreeing() {
        return RemovalRows.isLeft(reads, stream)
                || RemovalRows.isSweepLeft(reads, stream)
                || totals().holdsPendingDeletes
                || expiringUpToNanos() > 0
                || awaitsRepair();
    }

    /** What was stored at or before this time is being removed for its age, in steps; 0 where nothing is. */
    public long expiringUpToNanos() {
        return blocks().totals().expireAtNanos;
    }

    /** True where an entry couldn't be applied: the log takes nothing but a changed config. */
    public boolean hasStopped() {
        return StreamHalt.read(reads, stream) != null;
    }

    /** True while messages that have lost their last consumer are being removed, in steps. */
    public boolean isSweepingUnneeded() {
        return RemovalRows.unswept(reads, stream) != null;
    }

    /** Whether messages may be left that were stored in format 1, whose consumers kept no row of what they gave up. */
    public boolean holdsFormat1() {
        return blocks().totals().firstSequence < blocks().totals().measuredFrom;
    }

    /** True while a walk in order may miss messages, see {@code BlockOverlapRepair} and {@code IndexSweep}. */
    public boolean awaitsRepair() {
        return blocks().totals().awaitsRepair();
    }

    public long createdAtNanos() {
        Configure configured = StreamTables.configured(reads, stream);
        return configured == null ? 0 : configured.createdAtNanos();
    }

    /** The earliest time at which the stream has something to do; 0 where it hasn't, 1 where it has to look at once. */
    public long nextDueAtNanos() {
        return StagedBatches.isAny(reads, stream)
                ? 1
                : DueTable.nextAtNanos(reads, stream, StreamTables.prefix(stream));
    }

    /** When the oldest message was stored that the stream's age may remove; 0 where there is none. */
    public long firstAgingTimeNanos() {
        Totals totals = totals();
        Bytes aged = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.AGED_ROW));
        long from = Math.max(totals.firstSequence, aged == null ? 0 : new BytesReader(aged).i64());
        if (totals.messages == 0) {
            return 0;
        }
        BlockLog log = blocks();
        try (BlockLog.Blocks blocks = log.from(reads, from)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                BitSet spared = (BitSet) info.deleted().clone();
                spared.or(info.ageless());
                int offset = spared.nextClearBit((int) Math.max(0, from - info.firstSequence()));
                if (offset < info.count()) {
                    return info.timeNanos() == info.lastTimeNanos()
                            ? info.timeNanos()
                            : log.walkTo(reads, info, info.firstSequence() + offset)
                                    .timeNanos(0);
                }
            }
        }
        return 0;
    }

    public StreamState state() {
        Totals totals = totals();
        totals.subjects = RemovalRows.liveSubjects(reads, stream, totals);
        if (totals.messages == 0) {
            return totals.state(0);
        }
        BlockInfo first = blocks().holding(reads, totals.firstSequence);
        if (first == null) {
            throw new IllegalStateException("stream " + stream + ": no block of " + totals.firstSequence);
        }
        long firstTimeNanos = first.timeNanos() == first.lastTimeNanos()
                ? first.timeNanos()
                : blocks().walkTo(reads, first, totals.firstSequence).timeNanos(0);
        return totals.state(firstTimeNanos);
    }

    /** The last sequence that was used when this was first asked, whether its message is there or not. */
    public long lastSequence() {
        return blocks().totals().lastSequence;
    }

    /** No message was before it when this was first asked. */
    public long firstSequence() {
        return blocks().totals().firstSequence;
    }

    /** How many of the used sequences have no message. It never falls, and grows with each removal. */
    public long gone() {
        Totals totals = blocks().totals();
        return totals.lastSequence - totals.messages;
    }

    /** When the last message was stored, whether it is there or not. */
    public long lastTimeNanos() {
        return totals().lastTimeNanos;
    }

    /** The last matching message; null where there is none. */
    public @Nullable StoredMessage last(SubjectFilter filter) {
        if (isEverything(filter) || filter.hasWildcard() || hidesSome()) {
            long sequence = lastSequence(filter, Long.MAX_VALUE - 1);
            return sequence == 0 ? null : find(sequence);
        }
        SubjectSummary.Place last = null;
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                SubjectSummary.Place own = matches.last();
                if (last == null || own.sequence() > last.sequence()) {
                    last = own;
                }
            }
        }
        return last == null ? null : blocks().at(reads, last);
    }

    /** Whether this reader leaves out messages that are stored: then it may walk over many. */
    public boolean hidesSome() {
        return hidesPendingDeletes && !pendingDeletes().isEmpty();
    }

    /** The present subject's newest message that isn't hidden, from one of its sequences backward; 0 where there is none. */
    private long visible(SubjectMatches matches, long sequence) {
        return sequence > 0 && hidesSome() ? pendingDeletes().newestSpared(matches, sequence) : sequence;
    }

    /** Null where the message isn't there (any more). */
    public @Nullable StoredMessage find(long sequence) {
        StoredMessage found = blocks().find(reads, sequence);
        return found != null && hidesPendingDeletes && pendingDeletes().includes(found) ? null : found;
    }

    /**
     * The block of a message; null where the message isn't there (any more).
     *
     * @param mayBeginThere it is likely the block's first message, by which that is found without a search
     */
    public @Nullable StoredBlock blockOf(long sequence, boolean mayBeginThere) {
        BlockInfo beginning = mayBeginThere ? blocks().info(reads, sequence) : null;
        BlockInfo info =
                beginning != null && beginning.isAlive(sequence) ? beginning : blocks().holding(reads, sequence);
        return info == null || !info.isAlive(sequence)
                ? null
                : new StoredBlock(
                        info.firstSequence(),
                        info.timeNanos(),
                        (BitSet) info.deleted().clone(),
                        blocks().block(reads, info.firstSequence()));
    }

    /**
     * Gives the positions of matching messages between two sequences to {@code runs}, ascending: about {@code limit} runs of
     * neighbours. Returns up to where there are no others.
     */
    public long positions(SubjectFilter filter, long from, long to, int limit, Runs runs) {
        return new PositionScan(reads, stream, blocks(), runs)
                .find(isEverything(filter) ? SubjectFilter.ALL : filter, from, to, limit);
    }

    /** Gets messages with consecutive sequences, ascending. */
    public interface Runs {
        void add(long first, long last);
    }

    /** True where whatever the stream holds passes: then its subjects needn't be looked at. */
    private boolean isEverything(SubjectFilter filter) {
        if (filter.isAll()) {
            return true;
        }
        if (!filter.hasWildcard()) {
            return false;
        }
        StreamConfig config = config();
        return config != null && totals().isEverything(filter, config);
    }

    /** The matching messages from a sequence on, ascending. Reads blocks once; cheap for neighbours. Close it. */
    public MessageCursor scan(SubjectFilter filter, long fromSequence) {
        return hidesPendingDeletes
                ? pendingDeletes().leftOutOf(stored(filter, fromSequence))
                : stored(filter, fromSequence);
    }

    private MessageCursor stored(SubjectFilter filter, long fromSequence) {
        if (isEverything(filter)) {
            return new BlockCursor(reads, blocks(), SubjectFilter.ALL, fromSequence);
        }
        NearbyScan near = near(filter);
        if (near.areSoonerFound(fromSequence)) {
            return near.from(fromSequence);
        }
        Totals totals = totals();
        Map<Bytes, SubjectSummary> subjects = new TreeMap<>();
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                if (matches.last().sequence() >= fromSequence) {
                    subjects.put(matches.subject(), matches.bounds());
                    if (subjects.size() > MAX_MERGED_SUBJECTS) {
                        return near.from(fromSequence);
                    }
                }
            }
        }
        return new SubjectsCursor(reads, stream, totals, blocks(), subjects, fromSequence);
    }

    /** The last matching sequence at or before {@code upToSequence}; 0 where there is none. */
    public long lastSequence(SubjectFilter filter, long upToSequence) {
        long last = lastStored(filter, upToSequence);
        boolean isHidden = last > 0 && hidesSome() && find(last) == null;
        return isHidden ? lastBySubjects(filter, totals(), upToSequence) : last;
    }

    private long lastStored(SubjectFilter filter, long upToSequence) {
        if (isEverything(filter)) {
            Totals totals = totals();
            long upTo = Math.min(upToSequence, totals.lastSequence);
            if (totals.messages == 0 || upTo < totals.firstSequence) {
                return 0;
            }
            return totals.hasGaps() ? blocks().previousLive(reads, upTo) : upTo;
        }
        Totals totals = totals();
        long last = near(filter).last(Math.min(upToSequence, totals.lastSequence));
        return last > 0 ? last : lastBySubjects(filter, totals, upToSequence);
    }

    private long lastBySubjects(SubjectFilter filter, Totals totals, long upToSequence) {
        long last = 0;
        try (SubjectMatches matches = subjects(filter)) {
            matches.endAfter(subjectsToSearch);
            while (matches.next()) {
                long own = lastOf(totals, matches, upToSequence);
                if (own > last) {
                    last = Math.max(last, visible(matches, own));
                }
            }
            subjectsToSearch = matches.visitsLeft();
        }
        return last;
    }

    /** How many matching messages there are from a sequence on. */
    public long count(SubjectFilter filter, long fromSequence) {
        if (isEverything(filter)) {
            return countAll(fromSequence);
        }
        Totals totals = totals();
        NearbyScan near = near(filter);
        if (near.areSoonerCounted(fromSequence)) {
            return near.count(fromSequence, totals.lastSequence, Long.MAX_VALUE);
        }
        long count = 0;
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                if (matches.last().sequence() < fromSequence) {
                    continue;
                }
                SubjectSummary summary = matches.summary();
                if (summary.firstBound >= fromSequence) {
                    count += summary.count;
                } else if (summary.last.sequence() == fromSequence) {
                    count++;
                } else {
                    count += SubjectIndex.count(reads, stream, totals, matches.subject(), summary, fromSequence);
                }
            }
        }
        return count;
    }

    private long countAll(long fromSequence) {
        Totals totals = totals();
        if (fromSequence <= totals.firstSequence) {
            return totals.messages;
        }
        if (fromSequence > totals.lastSequence || totals.messages == 0) {
            return 0;
        }
        if (!totals.hasGaps()) {
            return totals.lastSequence - fromSequence + 1;
        }
        boolean nearFirst = fromSequence - totals.firstSequence < totals.lastSequence - fromSequence;
        long start = nearFirst ? totals.firstSequence : fromSequence;
        long count = 0;
        try (BlockLog.Blocks blocks = blocks().from(reads, start)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                if (nearFirst && info.firstSequence() >= fromSequence) {
                    break;
                }
                count += nearFirst ? info.live() - info.liveFrom(fromSequence) : info.liveFrom(fromSequence);
            }
        }
        return nearFirst ? totals.messages - count : count;
    }

    /** Whether finding the subjects that pass means looking at more than so many. */
    public boolean walksMoreThan(SubjectFilter filter, int subjects) {
        return SubjectIndex.walksMoreThan(reads, stream, totals(), filter, subjects);
    }

    private NearbyScan near(SubjectFilter filter) {
        return new NearbyScan(reads, stream, blocks(), filter);
    }

    /** The last sequence of each matching subject at or before {@code upToSequence}, ascending; at most {@code limit} + 1. */
    public List<Long> lastOfEach(SubjectFilter filter, long upToSequence, int limit) {
        Totals totals = totals();
        List<Long> sequences = new ArrayList<>();
        try (SubjectMatches matches = subjects(filter)) {
            while (sequences.size() <= limit && matches.next()) {
                long last = visible(matches, lastOf(totals, matches, upToSequence));
                if (last > 0) {
                    sequences.add(last);
                }
            }
        }
        Collections.sort(sequences);
        return sequences;
    }

    private long lastOf(Totals totals, SubjectMatches matches, long upToSequence) {
        if (matches.last().sequence() <= upToSequence) {
            return matches.last().sequence();
        }
        SubjectSummary summary = matches.bounds();
        return summary.firstBound > upToSequence
                ? 0
                : SubjectIndex.last(reads, stream, totals, matches.subject(), summary, upToSequence);
    }

    /** The first sequence stored at or after a time (nanoseconds since the epoch); 0 where there is none. */
    public long firstSequenceSince(long timeNanos) {
        Totals totals = totals();
        if (totals.messages == 0 || totals.lastTimeNanos < timeNanos) {
            return 0;
        }
        BlockLog blocks = blocks();
        long low = totals.firstSequence;
        long high = totals.lastSequence;
        // Invariant: all blocks that start below low are older, those that start above high aren't.
        while (low <= high) {
            long middle = low + (high - low) / 2;
            BlockInfo info = blocks.atOrBefore(reads, middle);
            if (info == null || info.lastTimeNanos() < timeNanos) {
                low = middle + 1;
            } else {
                high = info.firstSequence() - 1;
            }
        }
        return blocks.nextLive(reads, Math.max(firstSince(blocks, low, timeNanos), totals.firstSequence));
    }

    /** The first sequence from {@code from} on, perhaps a removed one, that isn't older. */
    private long firstSince(BlockLog blocks, long from, long timeNanos) {
        try (BlockLog.Blocks walk = blocks.from(reads, from)) {
            while (walk.next()) {
                BlockInfo info = walk.info();
                if (info.timeNanos() >= timeNanos) {
                    return info.firstSequence();
                }
                if (info.lastTimeNanos() >= timeNanos) {
                    return firstSince(blocks.block(reads, info.firstSequence()), info, timeNanos);
                }
            }
            return Long.MAX_VALUE - 1;
        }
    }

    private static long firstSince(MessageBlock block, BlockInfo info, long timeNanos) {
        MessageBlock.Walk walk = block.walk();
        while (walk.next()) {
            if (walk.timeNanos(info.timeNanos()) >= timeNanos) {
                return info.firstSequence() + walk.index();
            }
        }
        return info.lastSequence() + 1;
    }

    /** Message counts of some subjects, and how many subjects there are on all pages. */
    public record SubjectPage(SortedMap<String, Long> counts, int total) {}

    /** Up to {@code limit} of the matching subjects, behind the first {@code offset}. */
    public SubjectPage subjectCounts(SubjectFilter filter, long offset, int limit) {
        SortedMap<String, Long> counts = new TreeMap<>();
        int total = 0;
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                if (total++ >= offset && counts.size() < limit) {
                    counts.put(matches.subject().utf8(), matches.summary().count);
                }
            }
        }
        return new SubjectPage(counts, total);
    }

    /** The sequences between first and last that aren't there, ascending. */
    public List<Long> deleted() {
        Totals totals = totals();
        List<Long> deleted = new ArrayList<>();
        if (!totals.hasGaps()) {
            return deleted;
        }
        long expected = totals.firstSequence;
        try (BlockLog.Blocks blocks = blocks().from(reads, totals.firstSequence)) {
            while (blocks.next()) {
                BlockInfo info = blocks.info();
                for (; expected < info.firstSequence(); expected++) {
                    deleted.add(expected);
                }
                for (; expected <= info.lastSequence(); expected++) {
                    if (!info.isAlive(expected)) {
                        deleted.add(expected);
                    }
                }
            }
        }
        for (; expected <= totals.lastSequence; expected++) {
            deleted.add(expected);
        }
        return deleted;
    }

    /** The first matching sequences, ascending, at most {@code limit}. */
    public List<Long> oldest(SubjectFilter filter, int limit) {
        Totals totals = totals();
        PriorityQueue<Long> oldest = new PriorityQueue<>(Comparator.reverseOrder());
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                long from = matches.summary().firstBound;
                if (oldest.size() == limit && from > oldest.element()) {
                    continue;
                }
                for (SubjectSummary.Place place :
                        SubjectIndex.oldest(reads, stream, totals, matches.subject(), matches.summary(), limit)) {
                    oldest.add(place.sequence());
                    if (oldest.size() > limit && oldest.remove() == place.sequence()) {
                        break;
                    }
                }
            }
        }
        return oldest.stream().sorted().toList();
    }

    private SubjectMatches subjects(SubjectFilter filter) {
        return new SubjectMatches(reads, stream, blocks().totals(), filter, Bytes.EMPTY);
    }

    private Totals totals() {
        return Totals.read(reads, stream);
    }

    private BlockLog blocks() {
        BlockLog known = blocks;
        if (known == null) {
            known = BlockLog.reading(stream, totals(), read);
            blocks = known;
        }
        return known;
    }
}
