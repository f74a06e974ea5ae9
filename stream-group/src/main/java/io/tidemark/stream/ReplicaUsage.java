package io.tidemark.stream;

import io.tidemark.stream.model.config.StreamConfig.Storage;

/**
 * How much of its account's and its node's storage a stream replica uses.
 *
 * @param storage never changes
 * @param bytes size of the messages, including those of uncommitted atomic batches
 * @param deadLetterBytes size of the dead letters that are waiting to be forwarded to other streams
 */
public record ReplicaUsage(Storage storage, long bytes, long deadLetterBytes) {}
