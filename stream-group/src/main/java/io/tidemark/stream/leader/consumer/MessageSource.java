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
 * Which messages a consumer hasn't been given yet, in order, and how many there are. It keeps their positions; the messages
 * are found in {@link StreamBlocks} when their turn comes.
 */
final class MessageSource {
    /** Runs of positions. What arrives beyond them is looked up in the store later. */
    private static final int MAX_AHEAD = 1024;

    /** Where more than this is left, a delivery may tell a number that was counted some deliveries ago. */
    private static final long MIN_ROUGH = 1000;

    /** A count costs more the more is left, so it does for this part of them. */
    private static final int ROUGH_SHARE = 16;

    private final StreamBlocks blocks;
    private final long snapshotLast;
    private final SequenceRuns ahead = new SequenceRuns();
    /** For last per subject: what is left of the messages that were last when the consumer was made. */
    private SequenceList snapshot = SequenceList.EMPTY;

    private SubjectFilter filter;
    private long cursor;

    /** Where {@link #seek} has last put the cursor. */
    private long sought;

    /** All that pass up to here are in {@code ahead}, or were before. */
    private long readTo;
    /** {@code ahead} has all that there is, and gets what arrives. */
    private boolean isAtEnd;

    private long numPending;
    private long countedUpTo;
    private boolean isCounted;
    /** Removals that the count knows. */
    private long knownRemovals;

    private long knownRemovedSequences;

    /** So many more deliveries may tell the last count. */
    private long roughLeft;

    MessageSource(StreamBlocks blocks, SubjectFilter filter, long snapshotLast) {
        this.blocks = blocks;
        this.filter = filter;
        this.snapshotLast = snapshotLast;
    }

    /** Goes on at {@code sequence}, whatever was read before. */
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
     * Goes on with messages that were taken last. Unlike a {@link #seek} it needn't look at all subjects again.
     *
     * @param taken ascending; what was taken behind the first and isn't among them is gone
     */
    void giveBack(long[] taken, LazyView view) {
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

    /** The sequence before which nothing more is given. */
    long cursor() {
        return cursor;
    }

    /** The next message; null where there is none now. It stays the next one until {@link #take}. */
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
            ahead.removeFirst(1); // it went in the meantime
        }
    }

    private void endReached() {
        // Once the cursor has passed a removal, that no longer shows that the count is too high.
        isCounted &= !isRemovedAhead();
        cursor = Math.max(cursor, blocks.last() + 1);
        if (countedUpTo <= blocks.last()) {
            numPending = 0;
            countedUpTo = blocks.last();
            counted();
        }
    }

    /** Returns false where there is nothing left to read. */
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

    /** Whether the next message is removed for clients, although it is still stored. */
    boolean isNextPendingDelete(LazyView view) {
        StoredMessage next = blocks.holdsPendingDeletes(view) ? peek(view) : null;
        return next != null && view.reader().pendingDeletes().includes(next);
    }

    /** Takes what {@link #peek} showed. */
    void take() {
        take(1);
    }

    /**
     * The next messages, as far as neither they nor the number of those behind them have to be looked up: {@link #lastCounted}
     * is what each of them may tell. Null where there is none.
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

    /** Takes the first messages of what {@link #atHand} showed. */
    void take(int count) {
        long first = ahead.first();
        long last = first + count - 1;
        ahead.removeFirst(count);
        blocks.taken(last, count);
        // Once the cursor is behind it, a removal no longer shows that the count is too high.
        isCounted &= first == cursor || !isRemovedAhead();
        cursor = last + 1;
        roughLeft -= count;
        if (first <= countedUpTo) {
            numPending = Math.max(0, numPending - (Math.min(last, countedUpTo) - first + 1));
        }
    }

    /**
     * Somebody else has given out the next messages, so many, up to {@code last}. Not within the snapshot.
     *
     * @param removals how many there had been when that one began to read: it has given out what went since, too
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

    /** True where all that is left to give is found by walking the stream from the cursor on. */
    boolean isBehindSnapshot() {
        return cursor > snapshotLast;
    }

    /** How many matching messages are left to give; where there are many, it may be a little behind. */
    long roughlyPending(LazyView view) {
        // Clients stop at the message that says 0: near the end the count is exact, however the end has come near.
        return atLeastPending() > MIN_ROUGH && roughLeft > 0 ? numPending : numPending(view);
    }

    private long atLeastPending() {
        return numPending - (blocks.removals().sequences() - knownRemovedSequences);
    }

    /** How many matching messages are left to give. */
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

    /** What was left to give when it was last counted, less what was taken since. */
    long lastCounted() {
        return numPending;
    }

    /** Whether a message that was counted may have gone since. */
    private boolean isRemovedAhead() {
        return blocks.removals().lastSince(knownRemovals) >= cursor;
    }

    private void counted() {
        isCounted = true;
        knownRemovals = blocks.removals().count();
        knownRemovedSequences = blocks.removals().sequences();
    }

    /** True where {@link #removed} has to hear of each removal: what is left of the snapshot is counted by it. */
    boolean isAttentive() {
        return !snapshot.isEmpty();
    }

    /** Messages that pass arrived, with consecutive sequences. */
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
