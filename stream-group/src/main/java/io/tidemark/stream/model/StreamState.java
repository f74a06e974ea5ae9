package io.tidemark.stream.model;

/**
 * A stream's message counts and sequence range.
 *
 * @param firstSequence the first remaining message's sequence; {@code lastSequence} + 1 once the stream was emptied; 0
 *     if an ordinary stream has never held a message or been purged
 * @param firstTimeNanos since the epoch; 0 if the stream is empty
 * @param lastTimeNanos since the epoch; 0 if the stream has never held a message
 * @param deletedCount the number of missing sequences between first and last
 */
public record StreamState(
        long messages,
        long bytes,
        long firstSequence,
        long firstTimeNanos,
        long lastSequence,
        long lastTimeNanos,
        long subjectCount,
        long deletedCount) {}
