package io.tidemark.stream.state.read;

import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.Totals;

/**
 * Finds what passes a filter by reading messages, where that costs less than the subjects' index. The index is sorted by subject,
 * so a filter with wildcards walks all subjects that begin as it does, however few messages are in question.
 */
final class NearbyScan {
    /** Where a stream has more subjects than this, looking at so many messages costs less than a walk over its subjects. */
    private static final int NEAR = 256;

    private static final int NEAREST = 16;

    /** Near messages are read on the off chance only up to this average size. */
    private static final int MAX_NEAR_BYTES = 4096;

    /** A walk over so few subjects costs no more than opening a block. */
    private static final int FEW_SUBJECTS = 32;

    /** So many small messages are read in the time of one subject. */
    private static final int MESSAGES_PER_SUBJECT = 8;

    /** So many bytes of a message cost as much as a small one. */
    private static final int SMALL_BYTES = 256;

    /** Where so many of the near ones pass, the next ones are soon found, too. */
    private static final int DENSE = 8;

    /** Asking a subject for its next message may cost as much as a walk over so many. */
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

    /** Whether counting from a sequence to the stream's end costs less by reading than by a walk over the subjects. */
    boolean areSoonerCounted(long from) {
        return isWorthReading(subjectsLikeReading(from));
    }

    /** The same for finding the next ones, which may end long before the stream does. */
    boolean areSoonerFound(long from) {
        long subjects = subjectsLikeReading(from);
        if (subjects <= NEAR) {
            return isWorthReading(subjects);
        }
        return isWorthReading(NEAR) && (areDense(Math.max(from, totals.firstSequence)) || isWorthReading(subjects));
    }

    /** How many subjects are walked in the time that reading all from a sequence on takes. */
    private long subjectsLikeReading(long from) {
        double messages = Math.max(0, totals.lastSequence - Math.max(from, totals.firstSequence) + 1);
        return Math.max(FEW_SUBJECTS, subjectsLike(messages));
    }

    private long subjectsLike(double messages) {
        return (long) (messages * (1 + meanBytes() / SMALL_BYTES) / MESSAGES_PER_SUBJECT);
    }

    /** What passes from a sequence on. Close it. */
    MessageCursor from(long sequence) {
        return totals.awaitsRepair() ? new BlockCursor(reads, blocks, filter, sequence) : new Leaping(sequence);
    }

    private boolean areDense(long from) {
        return meanBytes() < MAX_NEAR_BYTES && count(from, from + NEAR, DENSE) == DENSE;
    }

    /** How many pass between two sequences (inclusive), counted up to {@code max}. */
    long count(long from, long to, long max) {
        long count = 0;
        try (MessageCursor messages = between(from, to)) {
            while (count < max && messages.next()) {
                count++;
            }
        }
        return count;
    }

    /** The last sequence that passes, where it is close before {@code upTo} and the subjects are many; else 0. */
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

    /** Whether reading that costs as much as a walk over so many subjects may take the place of the filter's own walk. */
    private boolean isWorthReading(long subjects) {
        return totals.subjects > NEAR
                && !totals.mayOverlap()
                && SubjectIndex.walksMoreThan(reads, stream, totals, filter, subjects);
    }

    private MessageCursor between(long from, long to) {
        return new BlockCursor(reads, blocks, filter, Math.max(from, totals.firstSequence), to);
    }

    /** Reads blocks. Once those in which nothing passes have cost as much as the index would, that says where to go on. */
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
