package io.tidemark.stream.model.config;

/**
 * A consumer's desired state, as recorded by the meta group.
 *
 * @param revision the meta revision of the consumer's last change
 */
public record DesiredConsumer(String id, ConsumerConfig config, long createdAtNanos, long revision) {}
