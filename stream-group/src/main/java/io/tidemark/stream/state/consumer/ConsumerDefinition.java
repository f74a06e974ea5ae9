package io.tidemark.stream.state.consumer;

import io.tidemark.storage.Bytes;

/**
 * A consumer's stored definition: the config and the values fixed at creation.
 *
 * @param revision the meta revision of the last {@code PutConsumer}
 * @param snapshotLast for the last-per-subject policy, the sequence up to which only each subject's last message is
 *     delivered; otherwise 0
 * @param config encoded by {@code ConfigCodec}
 */
public record ConsumerDefinition(long revision, long createdAtNanos, long snapshotLast, Bytes config) {}
