package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.model.ConsumerConfig.AckPolicy;
import io.tidemark.stream.state.ConsumerPosition;
import io.tidemark.stream.state.ConsumerReader;
import io.tidemark.stream.state.ConsumerSnapshot;
import io.tidemark.stream.state.Unsettled;
import org.jspecify.annotations.Nullable;

/** A consumer as its clients see it. */
final class ConsumerDescription {
    private ConsumerDescription() {}

    /** {@code service} is null where the leader doesn't serve the consumer yet. */
    static ConsumerStatus of(
            ConsumerReader reader, ConsumerSnapshot recorded, @Nullable ConsumerService service, RunView view) {
        ConsumerSnapshot snapshot = service == null ? recorded : service.given(recorded);
        ConsumerPosition position = snapshot.position();
        Unsettled unsettled = reader.unsettled(snapshot.id(), position);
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
                service == null ? 0 : service.numPending(view),
                service != null && service.isPushBound(),
                service == null ? StreamResponse.Pin.NONE : service.pulls.pinned.pin());
    }
}
