package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.state.consumer.AckPendingCounts;
import io.tidemark.stream.state.consumer.ConsumerPosition;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import org.jspecify.annotations.Nullable;

/** Builds the consumer info that clients see. */
public final class ConsumerDescription {
    private ConsumerDescription() {}

    /** {@code service} is null if the leader doesn't serve the consumer yet. */
    public static ConsumerStatus of(
            ConsumerReader reader, ConsumerSnapshot recorded, @Nullable ConsumerService service, LazyView view) {
        ConsumerSnapshot snapshot = service == null ? recorded : service.given(recorded);
        ConsumerPosition position = snapshot.position();
        AckPendingCounts unsettled = reader.unsettled(snapshot.id(), position);
        long ackPending = snapshot.config().ackPolicy() == AckPolicy.FLOW_CONTROL
                ? position.deliveredConsumer() - position.floorConsumer()
                : unsettled.delivered();
        return new ConsumerStatus(
                snapshot.id(),
                snapshot.config(),
                snapshot.createdAtNanos(),
                position.deliveredConsumer(),
                position.deliveredStream(),
                position.deliveredAtNanos(),
                position.floorConsumer(),
                position.floorStream(),
                position.ackedAtNanos(),
                ackPending,
                snapshot.config().maxDeliver() == 1 ? 0 : unsettled.redelivered(),
                service == null ? 0 : service.numWaiting(),
                service == null ? 0 : service.numPendingAfter(position.deliveredStream(), view),
                service != null && service.isPushBound(),
                service == null ? StreamResponse.Pin.NONE : service.pulls.pinned.pin());
    }
}
