package io.tidemark.stream.leader.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.leader.consumer.Progress.ToClient;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.model.message.StoredMessage;
import org.junit.jupiter.api.Test;

final class OutgoingDeliveriesTest {
    private final BlockCache cache = new BlockCache(1 << 20);

    @Test
    void consumersShareOneBound() {
        OutgoingDeliveries modest = holding(100_000);
        assertThat(modest.isFull()).isFalse();

        OutgoingDeliveries greedy = holding(500_000);
        assertThat(modest.isFull()).isTrue();
        assertThat(holding(100).isFull()).isFalse();

        greedy.close();
        assertThat(modest.isFull()).isFalse();
    }

    private OutgoingDeliveries holding(int bytes) {
        StoredMessage message = new StoredMessage(1, 1, "s", Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
        OutgoingDeliveries outgoing = new OutgoingDeliveries(cache);
        outgoing.add(new ToClient(new Delivery(1, 1, 1), new PendingMessages().begin(1), message, "", bytes, null));
        return outgoing;
    }
}
