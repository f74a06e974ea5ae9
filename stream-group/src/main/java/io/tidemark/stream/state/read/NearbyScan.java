package io.tidemark.stream.state.read;

import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.Totals;

/**
 * Finds the messages that match a filter by scanning blocks, when that is cheaper than using the subject index. The
 * index is sorted by subject, so a wildcard filter visits every subject with the same literal prefix, however few
 * messages are in range.
 */
final class NearbyScan {
    /** If a stream has more subjects than this, scanning this many messages is cheaper than scanning the subjects. */
    private static final int NEAR = 256;

    private static final int NEAREST = 16;

    /** Nearby messages are scanned speculatively only if the mean message size is below this. */
    private static final int MAX_NEAR_BYTES = 4096;

    /** Scanning this many subjects costs no more than opening a block. */
    private static final int FEW_SUBJECTS = 32;

    /** The number of small messages that can be read in the time of one subject. */
    private static final int MESSAGES_PER_SUBJECT = 8;

    /** Each this many bytes of a message cost as much as one small message. */
    private static final int SMALL_BYTES = 256;

    /** If this many nearby messages match, further matches are likely to be close too. */
    private static final int DENSE = 8;

    /** Looking up one subject's next message can cost as much as scanning this many subjects. */
    private static final int SUBJECTS_PER_QUESTION = 4;

    private final Reads reads;
    private final int stream;
    private final BlockLog blocks;
    private final Totals totals;
    private final SubjectFilter filter;

    NearbyScan(Reads reads, int stream, BlockLog blocks, SubjectFilter filter) {
        this.reads = reads;
        this.stream = stream;
        this.blocks = blocks;
        this.filter = filter;
        totals = blocks.totals();
    }

    /** Whether counting from a sequence to the end of the stream is cheaper by scanning messages than subjects. */
    boolean areSoonerCounted(long from) {
        return isWorthReading(subjectsLikeReading(from));
    }

    /** The same decision for finding the next matches, which may stop long before the end of the stream. */
    boolean areSoonerFound(long from) {
        long subjects = subjectsLikeReading(from);
        if (subjects <= NEAR) {
            return isWorthReading(subjects);
        }
        return isWorthReading(NEAR) && (areDense(Math.max(from, totals.firstSequence)) || isWorthReading(subjects));
    }

    /** The cost of reading all messages from a sequence on, expressed as a number of subjects scanned. */
    private long subjectsLikeReading(long from) {
        double messages = Math.max(0, totals.lastSequence - Math.max(from, totals.firstSequence) + 1);
        return Math.max(FEW_SUBJECTS, subjectsLike(messages));
    }

    private long subjectsLike(double messages) {
        return (long) (messages * (1 + meanBytes() / SMALL_BYTES) / MESSAGES_PER_SUBJECT);
    }

    /** A cursor over the matching messages from a sequence on. Must be closed. */
    MessageCursor from(long sequence) {
        return totals.awaitsRepair() ? new BlockCursor(reads, blocks, filter, sequence) : new Leaping(sequence);
    }

    private boolean areDense(long from) {
        return meanBytes() < MAX_NEAR_BYTES && count(from, from + NEAR, DENSE) == DENSE;
    }

    /** Counts the matches between two sequences (inclusive), up to {@code max}. */
    long count(long from, long to, long max) {
        long count = 0;
        try (MessageCursor messages = between(from, to)) {
            while (count < max && messages.next()) {
                count++;
            }
        }
        return count;
    }

    /** The last matching sequence, if shortly before {@code upTo} and the stream has many subjects; otherwise 0. */
    long last(long upTo) {
        if (meanBytes() >= MAX_NEAR_BYTES || !isWorthReading(FEW_SUBJECTS)) {
            return 0;
        }
        long last = 0;
        for (int distance = NEAREST; last == 0 && distance <= NEAR; distance *= 4) {
            try (MessageCursor messages = between(upTo - distance, upTo)) {
                while (messages.next()) {
                    last = messages.message().sequence();
                }
            }
        }
        return last;
    }

    private long meanBytes() {
        return totals.bytes / Math.max(1, totals.messages);
    }

    /** Whether a message scan that costs as much as scanning this many subjects may replace the index scan. */
    private boolean isWorthReading(long subjects) {
        return totals.subjects > NEAR
                && !totals.mayOverlap()
                && SubjectIndex.walksMoreThan(reads, stream, totals, filter, subjects);
    }

    private MessageCursor between(long from, long to) {
        return new BlockCursor(reads, blocks, filter, Math.max(from, totals.firstSequence), to);
    }

    /**
     * Scans blocks. Once the blocks without a match have cost as much as an index lookup, uses the index to skip ahead.
     */
    private final class Leaping implements MessageCursor {
        private BlockCursor reading;

        Leaping(long from) {
            reading = new BlockCursor(reads, blocks, filter, from);
        }

        @Override
        public boolean next() {
            long subjectsInVain = 0;
            long affordable = NEAR;
            long passed = 0;
            while (!reading.nextInBlock()) {
                if (subjectsInVain >= affordable * SUBJECTS_PER_QUESTION) {
                    if (isWorthReading(affordable)) {
                        affordable *= 2;
                    } else {
                        return leapBehind(passed);
                    }
                }
                BlockInfo block = reading.nextBlock();
                if (block == null) {
                    return false;
                }
                subjectsInVain += FEW_SUBJECTS + subjectsLike(block.count());
                passed = block.lastSequence();
            }
            return true;
        }

        private boolean leapBehind(long passed) {
            long next = Math.max(passed + 1, PositionScan.nextByIndex(reads, stream, blocks, filter, passed + 1));
            BlockCursor left = reading;
            reading = new BlockCursor(reads, blocks, filter, next);
            left.close();
            return reading.next();
        }

        @Override
        public StoredMessage message() {
            return reading.message();
        }

        @Override
        public void close() {
            reading.close();
        }
    }
}
