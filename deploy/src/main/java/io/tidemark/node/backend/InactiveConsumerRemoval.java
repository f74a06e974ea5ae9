package io.tidemark.node.backend;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.port.InactiveConsumers;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the meta group to delete consumers that have been unused for their inactivity threshold. */
public record InactiveConsumerRemoval(MetaGroup meta, Removed removed) implements InactiveConsumers {
    private static final Logger LOG = LoggerFactory.getLogger(InactiveConsumerRemoval.class);

    /** Notified of each deleted consumer. Called on the meta thread. */
    @FunctionalInterface
    public interface Removed {
        void removed(String account, String stream, String consumer);
    }

    @Override
    public void inactive(int number, String consumerId) {
        meta.image().stream(number)
                .ifPresent(stream -> Optional.ofNullable(stream.consumers().withId(consumerId))
                        .ifPresent(consumer -> remove(stream, consumer)));
    }

    /** The command carries the consumer's revision, so a consumer that was used or changed in the meantime is kept. */
    private void remove(StreamAssignment stream, DesiredConsumer consumer) {
        meta.submit(new MetaCommand.DeleteConsumer(stream.id(), consumer.id(), consumer.revision()))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        LOG.debug(
                                "inactive consumer isn't deleted yet id={} cause={}",
                                consumer.id(),
                                failure.toString());
                    } else if (reply instanceof MetaReply.Done) {
                        removed.removed(
                                stream.account(),
                                stream.config().name(),
                                consumer.config().name());
                    }
                });
    }
}
