package io.tidemark.stream.leader.context;

import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.port.Outbox;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** What a stream's consumers share on its leader. Another one is made where the config changes. */
public record LeaderScope(
        int stream,
        String account,
        StreamConfig config,
        Outbox outbox,
        AdvisorySink advisories,
        StreamBlocks blocks,
        SplittableRandom random,
        LongSupplier epochNanos) {
    /** Whether an ack makes room for a publish that is refused without. */
    public boolean makesRoomByAcks() {
        return retainsByAcks() && config.limits().discard() == StreamConfig.Discard.NEW;
    }

    public boolean retainsByAcks() {
        return config.retention() != StreamConfig.Retention.LIMITS;
    }

    /** What an advisory about the consumer names. */
    public AdvisorySink.Subject about(ConsumerConfig consumer) {
        return new AdvisorySink.Subject(account, config.name(), consumer.name());
    }
}
