package io.tidemark.stream.model.config;

import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tidemark-specific consumer options, set through metadata. {@code nats-server} has no equivalent.
 *
 * @param deadLetters the stream that receives the consumer's terminated and exhausted messages; empty for none
 * @param ordersSubjects whether a message is held back until all earlier messages on its subject are settled
 */
public record ConsumerExtension(String deadLetters, boolean ordersSubjects) {
    private static final String PREFIX = "tidemark.";
    private static final String DEAD_LETTERS = PREFIX + "dead-letters";
    private static final String ORDER = PREFIX + "order";
    private static final String BY_SUBJECT = "subject";

    static ConsumerExtension of(Map<String, String> metadata) {
        return new ConsumerExtension(
                metadata.getOrDefault(DEAD_LETTERS, ""),
                metadata.getOrDefault(ORDER, "").equals(BY_SUBJECT));
    }

    /** Validates the options without considering other streams, see {@link #refuseTarget}. */
    static Optional<Rejected> check(ConsumerConfig config, StreamConfig stream) {
        for (String key : config.metadata().keySet()) {
            if (key.startsWith(PREFIX) && !Set.of(DEAD_LETTERS, ORDER).contains(key)) {
                return refused(key, "unknown: there are " + DEAD_LETTERS + " and " + ORDER);
            }
        }
        boolean hasAcks = config.ackPolicy() == ConsumerConfig.AckPolicy.EXPLICIT;
        String target = config.metadata().get(DEAD_LETTERS);
        if (target != null) {
            if (!AssetName.isValid(target) || AssetName.isTooLong(target)) {
                return refused(DEAD_LETTERS, "'" + target + "' is no stream's name");
            }
            if (target.equals(stream.name())) {
                return refused(DEAD_LETTERS, "a stream can't get its own dead letters");
            }
            if (config.ackPolicy() != ConsumerConfig.AckPolicy.ALL && !hasAcks) {
                return refused(DEAD_LETTERS, "needs ack policy explicit or all");
            }
        }
        String order = config.metadata().get(ORDER);
        if (order != null && !order.equals(BY_SUBJECT)) {
            return refused(ORDER, "'" + order + "' is unknown: there is '" + BY_SUBJECT + "'");
        }
        return order != null && !hasAcks ? refused(ORDER, "needs ack policy explicit") : Optional.empty();
    }

    /**
     * Checks that the dead-letter stream exists and can accept messages. {@code target} is empty if the stream is
     * missing.
     */
    public Optional<Rejected> refuseTarget(Optional<StreamConfig> target) {
        if (deadLetters.isEmpty()) {
            return Optional.empty();
        }
        if (target.isEmpty()) {
            return refused(DEAD_LETTERS, "stream " + deadLetters + " not found");
        }
        return target.get().origins().mirror() != null
                ? refused(DEAD_LETTERS, "stream " + deadLetters + " is a mirror")
                : Optional.empty();
    }

    private static Optional<Rejected> refused(String key, String why) {
        return Optional.of(JetStreamApiError.STREAM_INVALID_CONFIG.with("consumer metadata " + key + ": " + why));
    }
}
