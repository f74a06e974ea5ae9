package io.tidemark.stream.port;

/**
 * Is notified of consumers that have exceeded their inactive threshold, so that the meta group can remove them.
 * Thread-safe.
 */
@FunctionalInterface
public interface InactiveConsumers {
    void inactive(int stream, String consumerId);
}
