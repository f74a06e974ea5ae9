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
 * Reads one stream's messages and state from a view, batch or store. Sequences start at 1; 0 means none. Not
 * thread-safe; the caller keeps the view open while the reader is in use.
 */
public final class StreamReader {
    /** If more subjects than this match a filter, the reader scans blocks instead of merging index rows. */
    private static final int MAX_MERGED_SUBJECTS = 64;

    private final Reads reads;
    private final int stream;
    private final ReadBlocks read;
    private final Visibility visibility;
    private final boolean hidesPendingDeletes;
    private @Nullable BlockLog blocks;
    private @Nullable PendingDeletes pendingDeletes;

    /**
     * The number of subjects that {@link #lastSequence} may still scan. Once negative, that method's result is invalid.
     */
    public long subjectsToSearch = Long.MAX_VALUE;

    /** How a reader treats messages that are pending deletion. */
    private enum Visibility {
        /** Returns them; {@link #pendingDeletes} identifies those that must not be delivered. */
        STORED,
        /** Hides them, except for {@link PendingExpiry} messages. */
        APPLY,
        CLIENT,
        CLIENT_OF_INTEREST
    }

    public StreamReader(Reads reads, int stream) {
        this(reads, stream, ReadBlocks.NONE, Visibility.STORED);
    }

    private StreamReader(Reads reads, int stream, ReadBlocks read, Visibility visibility) {
        this.reads = reads;
        this.stream = stream;
        this.read = read;
        this.visibility = visibility;
        hidesPendingDeletes = visibility != Visibility.STORED;
    }

    /**
     * A reader that hides {@link PendingDeletes} from lookups and scans.
     *
     * @param read the block cache shared by all streams
     * @param retainsByInterest false if the stream is known not to use interest retention, which saves reading a row
     */
    public static StreamReader forClients(Reads reads, int stream, ReadBlocks read, boolean retainsByInterest) {
        return new StreamReader(
                reads, stream, read, retainsByInterest ? Visibility.CLIENT_OF_INTEREST : Visibility.CLIENT);
    }

    /** The reader that apply uses for its decisions. */
    public StreamReader hidingPendingDeletes() {
        return new StreamReader(reads, stream, read, Visibility.APPLY);
    }

    public PendingDeletes pendingDeletes() {
        if (pendingDeletes == null) {
            PendingExpiry pendingExpiry = visibility == Visibility.APPLY
                    ? null
                    : PendingExpiry.find(reads, stream, blocks(), visibility == Visibility.CLIENT_OF_INTEREST);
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

    /** The total size of the stream's messages, as reported by {@link #state}. */
    public long bytes() {
        return totals().bytes;
    }

    /** The total size of the messages in uncommitted atomic batches. */
    public long stagedBytes() {
        StagedBatches batches = new StagedBatches(stream);
        batches.open(reads);
        return batches.bytes();
    }

    /** The total size of the dead letters queued for other streams. */
    public long deadLetterBytes() {
        return DeadLetters.waitingBytes(reads, stream);
    }

    /** The highest meta revision that a configuration command carried; apply refuses older ones. */
    public long metaRevision() {
        return totals().metaRevision;
    }

    /** Whether a removal or repair is unfinished and needs a {@code Free} command to continue. */
    public boolean needsFreeing() {
        return RemovalRows.isLeft(reads, stream)
                || RemovalRows.isSweepLeft(reads, stream)
                || totals().holdsPendingDeletes
                || expiringUpToNanos() > 0
                || reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.TTL_SCAN_ROW)) != null
                || awaitsRepair();
    }

    /** The cutoff time (inclusive) of an incremental expiry in progress; 0 if there is none. */
    public long expiringUpToNanos() {
        return blocks().totals().expireAtNanos;
    }

    /** Whether the stream is halted because an entry could not be applied. Only a config change is then accepted. */
    public boolean hasStopped() {
        return StreamHalt.read(reads, stream) != null;
    }

    /** Whether messages that no consumer needs any more are being removed incrementally. */
    public boolean isSweepingUnneeded() {
        return RemovalRows.unswept(reads, stream) != null;
    }

    /** Whether messages stored in format 1 may remain. Consumers in that format kept no rows for exhausted messages. */
    public boolean holdsFormat1() {
        return blocks().totals().firstSequence < blocks().totals().measuredFrom;
    }

    /** Whether a sequential scan may miss messages, see {@code BlockOverlapRepair} and {@code IndexSweep}. */
    public boolean awaitsRepair() {
        return blocks().totals().awaitsRepair();
    }

    public long createdAtNanos() {
        Configure configured = StreamTables.configured(reads, stream);
        return configured == null ? 0 : configured.createdAtNanos();
    }

    /**
     * The earliest time at which timed work is due; 0 if there is none, 1 if the stream must be checked immediately.
     */
    public long nextDueAtNanos() {
        return StagedBatches.isAny(reads, stream)
                ? 1
                : DueTable.nextAtNanos(reads, stream, StreamTables.prefix(stream));
    }

    /** The timestamp of the oldest message that is subject to {@code max_age}; 0 if there is none. */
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

    /** The last assigned sequence, even if that message was removed. Cached on first use. */
    public long lastSequence() {
        return blocks().totals().lastSequence;
    }

    /** The stream's first sequence. Cached on first use. */
    public long firstSequence() {
        return blocks().totals().firstSequence;
    }

    /** The number of assigned sequences that have no message. Never decreases, and grows with each removal. */
    public long gone() {
        Totals totals = blocks().totals();
        return totals.lastSequence - totals.messages;
    }

    /** The timestamp of the last stored message, even if that message was removed. */
    public long lastTimeNanos() {
        return totals().lastTimeNanos;
    }

    /** The last matching message; null if there is none. */
    public @Nullable StoredMessage last(SubjectFilter filter) {
        if (isEverything(filter) || filter.hasWildcard() || hidesSome()) {
            long sequence = lastSequence(filter, Long.MAX_VALUE - 1);
            return sequence == 0 ? null : find(sequence);
        }
        SubjectSummary.Location last = null;
        try (SubjectMatches matches = subjects(filter)) {
            while (matches.next()) {
                SubjectSummary.Location own = matches.last();
                if (last == null || own.sequence() > last.sequence()) {
                    last = own;
                }
            }
        }
        return last == null ? null : blocks().at(reads, last);
    }

    /** Whether this reader hides stored messages, in which case a read may have to skip many. */
    public boolean hidesSome() {
        return hidesPendingDeletes && !pendingDeletes().isEmpty();
    }

    /** The current subject's newest visible sequence at or before {@code sequence}; 0 if there is none. */
    private long visible(SubjectMatches matches, long sequence) {
        return sequence > 0 && hidesSome() ? pendingDeletes().newestSpared(matches, sequence) : sequence;
    }

    /** Returns null if the message does not exist. */
    public @Nullable StoredMessage find(long sequence) {
        StoredMessage found = blocks().find(reads, sequence);
        return found != null && hidesPendingDeletes && pendingDeletes().includes(found) ? null : found;
    }

    /**
     * The block that holds a message; null if the message does not exist.
     *
     * @param mayBeginThere true if the message is probably the block's first, which allows a lookup without a seek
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
     * Passes the matching sequences between two sequences to {@code runs}, ascending, as about {@code limit}
     * consecutive runs. Returns the sequence up to which the result is complete.
     */
    public long positions(SubjectFilter filter, long from, long to, int limit, Runs runs) {
        return new PositionScan(reads, stream, blocks(), runs)
                .find(isEverything(filter) ? SubjectFilter.ALL : filter, from, to, limit);
    }

    /** Receives runs of consecutive sequences in ascending order. */
    public interface Runs {
        void add(long first, long last);
    }

    /** Whether the filter matches every stored message, so that subjects need not be checked. */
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

    /**
     * A cursor over the matching messages from a sequence on, ascending. Reads each block once, so adjacent messages
     * are cheap. Must be closed.
     */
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

    /** The last matching sequence at or before {@code upToSequence}; 0 if there is none. */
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

    /** Whether finding the matching subjects requires scanning more than {@code subjects} of them. */
    public boolean walksMoreThan(SubjectFilter filter, int subjects) {
        return SubjectIndex.walksMoreThan(reads, stream, totals(), filter, subjects);
    }

    private NearbyScan near(SubjectFilter filter) {
        return new NearbyScan(reads, stream, blocks(), filter);
    }

    /**
     * The last sequence of each matching subject at or before {@code upToSequence}, ascending; at most {@code limit} +
     * 1.
     */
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

    /** The first sequence stored at or after a time (nanoseconds since the epoch); 0 if there is none. */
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

    /**
     * The first sequence at or after {@code from}, possibly a removed one, that is not older than {@code timeNanos}.
     */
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

    /** One page of per-subject message counts, and the total number of subjects on all pages. */
    public record SubjectPage(SortedMap<String, Long> counts, int total) {}

    /** Up to {@code limit} matching subjects, skipping the first {@code offset}. */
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

    /** The deleted sequences between the stream's first and last, ascending. */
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
                for (SubjectSummary.Location place :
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
