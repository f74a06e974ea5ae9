package io.tidemark.stream.leader.context;

import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.port.Outbox;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** The context that a stream's consumers share on its leader. It is replaced when the stream's config changes. */
public record LeaderScope(
        int stream,
        String account,
        StreamConfig config,
        Outbox outbox,
        AdvisorySink advisories,
        StreamBlocks blocks,
        SplittableRandom random,
        LongSupplier epochNanos) {
    /** Whether an ack can make room for a publish that would otherwise be rejected. */
    public boolean makesRoomByAcks() {
        return retainsByAcks() && config.limits().discard() == StreamConfig.Discard.NEW;
    }

    public boolean retainsByAcks() {
        return config.retention() != StreamConfig.Retention.LIMITS;
    }

    /** The names for an advisory about this consumer. */
    public AdvisorySink.Subject about(ConsumerConfig consumer) {
        return new AdvisorySink.Subject(account, config.name(), consumer.name());
    }
}
