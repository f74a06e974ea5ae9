package io.tidemark.stream.state.consumer;

import io.tidemark.stream.model.config.ConsumerConfig;
import java.util.List;

/**
 * A consumer as one view sees it.
 *
 * @param revision the meta revision of its last {@code PutConsumer}
 * @param snapshotLast for last per subject: up to here only the last message of each subject counts; else 0
 * @param pending ascending by stream sequence
 */
public record ConsumerSnapshot(
        String id,
        ConsumerConfig config,
        long createdAtNanos,
        long revision,
        long snapshotLast,
        ConsumerPosition position,
        List<PendingDelivery> pending) {
    public ConsumerSnapshot {
        pending = List.copyOf(pending);
    }

    /** At another position; what is pending stays. */
    public ConsumerSnapshot at(ConsumerPosition other) {
        return new ConsumerSnapshot(id, config, createdAtNanos, revision, snapshotLast, other, pending);
    }

    /** With its position lowered to a delivery. */
    public ConsumerSnapshot upTo(long streamSequence, long consumerSequence) {
        long stream = Math.min(streamSequence, position.deliveredStream());
        long consumer = Math.min(consumerSequence, position.deliveredConsumer());
        ConsumerPosition lowered = new ConsumerPosition(
                consumer,
                stream,
                position.deliveredAtNanos(),
                Math.min(position.floorConsumer(), consumer),
                Math.min(position.floorStream(), stream),
                position.ackedAtNanos(),
                position.inactive(),
                position.changedAtIndex(),
                position.resets());
        return at(lowered);
    }
}
