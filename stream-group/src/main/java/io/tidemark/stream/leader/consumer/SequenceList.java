package io.tidemark.stream.leader.consumer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** A list of ascending sequences that is consumed from the front; any element may be removed before its turn. */
final class SequenceList {
    static final SequenceList EMPTY = new SequenceList(new long[0]);

    private final long[] sequences;
    private final BitSet gone = new BitSet();
    private int next;

    private SequenceList(long[] sequences) {
        this.sequences = sequences;
    }

    /** The list of the sequences at or above {@code from}. */
    static SequenceList of(List<Long> ascending, long from) {
        return new SequenceList(ascending.stream()
                .mapToLong(Long::longValue)
                .filter(sequence -> sequence >= from)
                .toArray());
    }

    /** True if nothing is left to take. */
    boolean isEmpty() {
        return next == sequences.length;
    }

    /** Moves at most {@code max} of the next sequences to the end of {@code runs}. */
    void moveTo(SequenceRuns runs, int max) {
        for (int moved = 0; moved < max && next < sequences.length; next++) {
            if (!gone.get(next)) {
                runs.add(sequences[next], sequences[next]);
                moved++;
            }
        }
    }

    /** The number of sequences at or above {@code sequence}, taken or not. */
    int countFrom(long sequence) {
        int index = indexOf(sequence);
        return sequences.length - index - gone.get(index, sequences.length).cardinality();
    }

    void remove(long first, long last) {
        int from = indexOf(first);
        int to = last == Long.MAX_VALUE ? sequences.length : indexOf(last + 1);
        gone.set(from, Math.max(from, to));
    }

    /** The index of the first one at or above the sequence. */
    private int indexOf(long sequence) {
        int index = Arrays.binarySearch(sequences, sequence);
        return index >= 0 ? index : -index - 1;
    }
}
