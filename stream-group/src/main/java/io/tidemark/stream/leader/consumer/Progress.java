package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.leader.delivery.PullRequest;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's part of a progress command, with the actions to take once it is recorded.
 *
 * @param resets as in {@link ConsumerProgress}
 */
record Progress(ConsumerService consumer, List<Settling> settlements, List<Planned> deliveries, long resets) {
    ConsumerProgress command() {
        List<Settlement> settled = new ArrayList<>(settlements.size());
        for (Settling settling : settlements) {
            settled.add(settling.settlement());
        }
        List<Delivery> delivered = new ArrayList<>(deliveries.size());
        for (Planned planned : deliveries) {
            delivered.add(planned.delivery());
        }
        return new ConsumerProgress(consumer.id(), settled, delivered, resets);
    }

    int deadLetters() {
        int givenUp = 0;
        for (Settling settling : settlements) {
            givenUp += BufferedAcks.givesUp(settling.settlement()) ? 1 : 0;
        }
        return givenUp == 0 || consumer.config().extension().deadLetters().isEmpty() ? 0 : givenUp;
    }

    int size() {
        return settlements.size() + deliveries.size();
    }

    /**
     * A settlement that is waiting to be recorded.
     *
     * @param reply the subject that gets a confirmation after the commit; empty for none
     */
    record Settling(Settlement settlement, String reply) {}

    /** A change to a consumer's deliveries that the log is to record. */
    sealed interface Planned {
        Delivery delivery();
    }

    /**
     * A delivery that is recorded first and then sent to a client.
     *
     * @param request null for push consumers and for prefetched deliveries
     */
    record ToClient(
            Delivery delivery,
            PendingMessages.Entry entry,
            StoredMessage message,
            String ackReply,
            long bytes,
            @Nullable PullRequest request)
            implements Planned {}

    /** A message that isn't delivered yet, though later ones are. */
    record PassedOver(Delivery delivery, PendingMessages.Entry entry) implements Planned {}

    /** Cancels the deliveries that were recorded after this one and never sent. */
    record Withdrawal(Delivery delivery) implements Planned {}

    /** The position of a consumer without acks. */
    record Reached(Delivery delivery) implements Planned {}
}
