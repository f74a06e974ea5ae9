package io.tidemark.stream.model.config;

/**
 * A consumer as it should be.
 *
 * @param revision of the meta group's last change to it
 */
public record DesiredConsumer(String id, ConsumerConfig config, long createdAtNanos, long revision) {}
