package io.tidemark.raft.recovery;

/** The term and index of a log entry. Positions are ordered as Raft orders logs in an election. */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** The end of an empty log. */
    public static final LogPosition NONE = new LogPosition(0, -1);

    @Override
    public int compareTo(LogPosition other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }
}
