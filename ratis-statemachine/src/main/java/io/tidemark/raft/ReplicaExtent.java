package io.tidemark.raft;

/**
 * How much of one stream a replica holds. If replicas differ, their extents show which of them may hold messages that
 * the others lack.
 *
 * @param lastSequence 0 if the stream has never stored a message
 * @param oldestTimeNanos when the oldest message was stored (epoch nanos); 0 if there is none
 * @param hasStopped whether the replica has refused an entry of the stream and has stored no messages since
 */
public record ReplicaExtent(long lastSequence, long messages, long oldestTimeNanos, boolean hasStopped) {}
