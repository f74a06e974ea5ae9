package io.tidemark.raft;

/**
 * A command's position in the log, and the values that the leader stamped on its entry.
 *
 * @param term the term in which the entry was appended
 * @param proposedInTerm the term in which the proposer was leader; differs from {@code term} if leadership was lost and
 *     regained while the entry was queued
 * @param timeNanos the log time in epoch nanoseconds; never decreases within a group
 */
public record Position(long index, long term, long proposedInTerm, long timeNanos) {}
