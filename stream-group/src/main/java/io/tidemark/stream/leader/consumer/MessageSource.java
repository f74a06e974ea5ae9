package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.StreamBlocks;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.BlockSlice;
import io.tidemark.stream.state.read.StreamReader;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which messages a consumer has yet to deliver, in order, and how many there are. It keeps only their sequences;
 * each message is fetched from {@link StreamBlocks} when it is next.
 */
final class MessageSource {
    /**
     * Maximum number of sequence runs to read ahead. Messages that arrive beyond that are looked up in the store later.
     */
    private static final int MAX_AHEAD = 1024;

    /** If more than this many are pending, a delivery may report a count that was taken some deliveries ago. */
    private static final long MIN_ROUGH = 1000;

    /** Counting costs more the more messages are pending, so one count is reused for this fraction (1/n) of them. */
    private static final int ROUGH_SHARE = 16;

    private final StreamBlocks blocks;
    private long snapshotLast;
    private final SequenceRuns ahead = new SequenceRuns();
    /**
     * For {@code last_per_subject}: the remaining messages that were last on their subjects when the consumer was
     * created.
     */
    private SequenceList snapshot = SequenceList.EMPTY;

    private SubjectFilter filter;
    private long cursor;

    /** The cursor position set by the last {@link #seek}. */
    private long sought;

    /** All matching sequences up to this one have been added to {@code ahead}. */
    private long readTo;
    /** Whether {@code ahead} reaches the end of the stream, so that new messages are appended to it. */
    private boolean isAtEnd;

    private long numPending;
    private long countedUpTo;
    private boolean isCounted;
    /** The removals that the count already reflects. */
    private long knownRemovals;

    private long knownRemovedSequences;

    /** How many more deliveries may reuse the last count. */
    private long roughLeft;

    MessageSource(StreamBlocks blocks, SubjectFilter filter, long snapshotLast) {
        this.blocks = blocks;
        this.filter = filter;
        this.snapshotLast = snapshotLast;
    }

    /** Sets the sequence up to which only each subject's last message is delivered. {@link #seek} must follow. */
    void snapshotEndsAt(long sequence) {
        snapshotLast = sequence;
    }

    /** Moves the cursor to {@code sequence} and discards the read-ahead. */
    void seek(SubjectFilter newFilter, long sequence, LazyView view) {
        filter = newFilter;
        cursor = sequence;
        sought = sequence;
        ahead.clear();
        isAtEnd = false;
        isCounted = false;
        roughLeft = 0;
        snapshot = cursor <= snapshotLast
                ? SequenceList.of(view.reader().lastOfEach(filter, snapshotLast, Integer.MAX_VALUE - 1), cursor)
                : SequenceList.EMPTY;
        readTo = Math.max(cursor - 1, snapshotLast);
    }

    /**
     * Rewinds to the most recently taken messages. Unlike {@link #seek}, this needn't scan all subjects again.
     *
     * @param taken ascending; a message that was taken after the first one and isn't listed has been removed
     */
    void returnLease(long[] taken, LazyView view) {
        if (taken[0] < sought) {
            seek(filter, taken[0], view);
            return;
        }
        cursor = taken[0];
        for (int i = taken.length - 1; i >= 0; i--) {
            ahead.addFirst(taken[i]);
            numPending += taken[i] <= countedUpTo ? 1 : 0;
        }
    }

    /** The lowest sequence that may still be delivered. */
    long cursor() {
        return cursor;
    }

    /** The next message, or null if there is none now. It remains the next one until {@link #take}. */
    @Nullable
    StoredMessage peek(LazyView view) {
        while (true) {
            if (ahead.isEmpty() && !readAhead(view)) {
                endReached();
                return null;
            }
            StoredMessage next = blocks.find(ahead.first(), view);
            if (next != null) {
                return next;
            }
            ahead.removeFirst(1); // removed in the meantime
        }
    }

    private void endReached() {
        // Check now: once the cursor has passed a removal, the removal no longer reveals that the count is too high.
        isCounted &= !isRemovedAhead();
        cursor = Math.max(cursor, blocks.last() + 1);
        if (countedUpTo <= blocks.last()) {
            numPending = 0;
            countedUpTo = blocks.last();
            counted();
        }
    }

    /** Returns false if there is nothing left to read. */
    private boolean readAhead(LazyView view) {
        while (ahead.isEmpty() && !isAtEnd) {
            if (snapshot.isEmpty()) {
                readTo = view.reader().positions(filter, readTo + 1, blocks.last(), MAX_AHEAD, ahead::add);
                isAtEnd = readTo >= blocks.last();
            } else {
                snapshot.moveTo(ahead, MAX_AHEAD);
            }
        }
        return !ahead.isEmpty();
    }

    /** Whether the next message is deleted as far as clients are concerned, although it is still stored. */
    boolean isNextPendingDelete(LazyView view) {
        StoredMessage next = blocks.holdsPendingDeletes(view) ? peek(view) : null;
        return next != null && view.reader().pendingDeletes().includes(next);
    }

    /** Consumes the message that {@link #peek} returned. */
    void take() {
        take(1);
    }

    /**
     * The next messages that can be delivered without a lookup or a recount, so that their pending counts can be
     * derived from {@link #lastCounted}. Null if there are none.
     */
    @Nullable
    BlockSlice atHand() {
        BlockSlice held = ahead.isEmpty() ? null : blocks.atHand(ahead.first());
        if (held == null) {
            return null;
        }
        long counted = isCounted && !isRemovedAhead()
                ? countedUpTo - held.firstSequence() + 1
                : Math.min(roughLeft, atLeastPending() - MIN_ROUGH);
        return held.atMost(Math.min(counted, ahead.firstRunLength()));
    }

    /** Consumes the first {@code count} messages of the slice that {@link #atHand} returned. */
    void take(int count) {
        long first = ahead.first();
        long last = first + count - 1;
        ahead.removeFirst(count);
        blocks.taken(last, count);
        // Check now: once the cursor has passed a removal, the removal no longer reveals that the count is too high.
        isCounted &= first == cursor || !isRemovedAhead();
        cursor = last + 1;
        roughLeft -= count;
        if (first <= countedUpTo) {
            numPending = Math.max(0, numPending - (Math.min(last, countedUpTo) - first + 1));
        }
    }

    /**
     * Skips {@code taken} messages, up to {@code last}, that a leaseholder has delivered. Not valid within the
     * snapshot.
     *
     * @param removals the removal count when the leaseholder began to read; it has also delivered messages that were
     *     removed since
     */
    void skip(long taken, long last, long removals) {
        isCounted &= blocks.removals().lastSince(removals) < cursor;
        numPending = Math.max(0, numPending - taken);
        roughLeft = isCounted ? roughLeft - taken : 0;
        cursor = last + 1;
        readTo = last;
        ahead.clear();
        isAtEnd = false;
    }

    /**
     * True if the cursor is past the snapshot, so that scanning the stream from the cursor finds all remaining
     * messages.
     */
    boolean isPastSnapshot() {
        return cursor > snapshotLast;
    }

    /** The number of matching messages left to deliver; may be slightly stale if there are many. */
    long roughlyPending(LazyView view) {
        // Clients stop at the message that reports 0, so the count is exact near the end, whether deliveries or
        // removals shortened the rest.
        return atLeastPending() > MIN_ROUGH && roughLeft > 0 ? numPending : numPending(view);
    }

    private long atLeastPending() {
        return numPending - (blocks.removals().sequences() - knownRemovedSequences);
    }

    /** The number of matching messages left to deliver. */
    long numPending(LazyView view) {
        if (!isCounted || isRemovedAhead()) {
            StreamReader reader = view.reader();
            numPending = snapshot.countFrom(cursor) + reader.count(filter, Math.max(cursor, snapshotLast + 1));
            countedUpTo = Math.max(blocks.last(), reader.lastSequence());
            counted();
            roughLeft = numPending / ROUGH_SHARE;
        }
        return numPending;
    }

    /** The last count of pending messages, minus those taken since. */
    long lastCounted() {
        return numPending;
    }

    /** Whether a counted message may have been removed since the count. */
    private boolean isRemovedAhead() {
        return blocks.removals().lastSince(knownRemovals) >= cursor;
    }

    private void counted() {
        isCounted = true;
        knownRemovals = blocks.removals().count();
        knownRemovedSequences = blocks.removals().sequences();
    }

    /**
     * True if {@link #removed} must be called for every removal, to keep the count of the remaining snapshot correct.
     */
    boolean isAttentive() {
        return !snapshot.isEmpty();
    }

    /** Called when matching messages with consecutive sequences have arrived. */
    void arrived(long firstArrived, long last) {
        long first = Math.max(firstArrived, Math.max(cursor, snapshotLast + 1));
        if (first > last) {
            return;
        }
        if (last > countedUpTo) {
            numPending += last - Math.max(first - 1, countedUpTo);
            countedUpTo = last;
        }
        if (isAtEnd && ahead.size() >= MAX_AHEAD) {
            isAtEnd = false;
            readTo = first - 1;
        }
        if (isAtEnd) {
            ahead.add(first, last);
        }
    }

    void removed(SequenceRange range) {
        if (range.last() >= cursor) {
            snapshot.remove(range.first(), range.last());
        }
    }
}
