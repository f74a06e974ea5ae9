package io.tidemark.stream;

import io.tidemark.stream.model.config.StreamConfig.Storage;

/**
 * What a replica of a stream takes of its account's and its node's storage.
 *
 * @param storage never changes
 * @param bytes of its messages, and of its atomic batches that aren't committed yet
 * @param deadLetterBytes of the dead letters that wait in it for other streams
 */
public record ReplicaUsage(Storage storage, long bytes, long deadLetterBytes) {}
