package io.tidemark.stream.leader.consumer;

import java.util.ArrayDeque;

/** A FIFO queue of ascending sequences, stored as runs, so that consecutive sequences take no more memory than one. */
final class SequenceRuns {
    private final ArrayDeque<Run> runs = new ArrayDeque<>();

    /** Appends {@code first} to {@code last}, which must be above all queued sequences. */
    void add(long first, long last) {
        Run before = runs.peekLast();
        if (before != null && before.last + 1 == first) {
            before.last = last;
        } else {
            runs.addLast(new Run(first, last));
        }
    }

    /** Prepends a sequence, which must be below all queued ones. */
    void addFirst(long sequence) {
        Run next = runs.peekFirst();
        if (next != null && next.first - 1 == sequence) {
            next.first = sequence;
        } else {
            runs.addFirst(new Run(sequence, sequence));
        }
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** The number of runs, as a measure of memory use. */
    int size() {
        return runs.size();
    }

    long first() {
        return runs.getFirst().first;
    }

    /** The number of consecutive sequences at the head. */
    long firstRunLength() {
        return runs.getFirst().last - runs.getFirst().first + 1;
    }

    /** Removes {@code count} sequences, at most {@link #firstRunLength}. */
    void removeFirst(int count) {
        Run run = runs.getFirst();
        run.first += count;
        if (run.first > run.last) {
            runs.removeFirst();
        }
    }

    void clear() {
        runs.clear();
    }

    private static final class Run {
        private long first;
        private long last;

        private Run(long first, long last) {
            this.first = first;
            this.last = last;
        }
    }
}
