package io.tidemark.stream.state.consumer;

import io.tidemark.stream.model.config.ConsumerConfig;
import java.util.List;

/**
 * A consumer's state as seen in one view.
 *
 * @param revision the meta revision of the last {@code PutConsumer}
 * @param snapshotLast for the last-per-subject policy, the sequence up to which only each subject's last message is
 *     delivered; otherwise 0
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

    /** A copy with another position and the same pending deliveries. */
    public ConsumerSnapshot at(ConsumerPosition other) {
        return new ConsumerSnapshot(id, config, createdAtNanos, revision, snapshotLast, other, pending);
    }

    /** A copy whose position is capped at the given delivery. */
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
