package io.tidemark.stream.leader.consumer;

import java.util.ArrayDeque;

/** Ascending sequences, first in, first out. Neighbours take no more room than one. */
final class SequenceRuns {
    private final ArrayDeque<Run> runs = new ArrayDeque<>();

    /** Adds those from {@code first} to {@code last}, which are above all that are there. */
    void add(long first, long last) {
        Run before = runs.peekLast();
        if (before != null && before.last + 1 == first) {
            before.last = last;
        } else {
            runs.addLast(new Run(first, last));
        }
    }

    /** Adds one that is below all that are there. */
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

    /** What they take: the number of their runs. */
    int size() {
        return runs.size();
    }

    long first() {
        return runs.getFirst().first;
    }

    /** How many are there from the first one on without a gap. */
    long firstRunLength() {
        return runs.getFirst().last - runs.getFirst().first + 1;
    }

    /** Removes so many, at most {@link #firstRunLength}. */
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
