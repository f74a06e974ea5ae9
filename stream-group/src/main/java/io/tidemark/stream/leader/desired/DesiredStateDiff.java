package io.tidemark.stream.leader.desired;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the difference between a stream's log and the meta group's desired state. */
final class DesiredStateDiff {
    private DesiredStateDiff() {}

    /**
     * The commands that bring the log to the desired state; empty if it is already there.
     *
     * @param known the desired consumers that the log matched at the last comparison; null if there was none
     * @param proposed ids of the consumers that may have been put since
     */
    static List<StreamCommand> between(
            DesiredStream target,
            @Nullable DesiredConsumers known,
            Set<String> proposed,
            StreamReader reader,
            ConsumerReader consumers) {
        List<StreamCommand> commands = new ArrayList<>();
        long revision = target.metaRevision();
        if (!target.config().equals(reader.config()) || reader.metaRevision() < target.givenUpAt()) {
            commands.add(
                    new StreamCommand.Configure(target.streamId(), target.config(), target.createdAtNanos(), revision));
        }
        Set<String> names =
                known == null ? target.consumers().keySet() : target.consumers().since(known);
        for (String id : known == null ? consumers.ids() : ids(known, names, proposed)) {
            if (target.consumers().withId(id) == null && consumers.outline(id) != null) {
                commands.add(new StreamCommand.RemoveConsumer(id, revision));
            }
        }
        for (String name : names) {
            DesiredConsumer consumer = target.consumers().get(name);
            if (consumer != null
                    && !isKnown(known, consumer)
                    && isMissing(consumers.outline(consumer.id()), consumer)) {
                commands.add(new StreamCommand.PutConsumer(
                        consumer.id(), consumer.config(), consumer.createdAtNanos(), revision));
            }
        }
        return commands;
    }

    private static List<String> ids(DesiredConsumers known, Set<String> names, Set<String> proposed) {
        Stream<String> changed =
                names.stream().map(known::get).filter(Objects::nonNull).map(DesiredConsumer::id);
        return Stream.concat(changed, proposed.stream()).distinct().toList();
    }

    private static boolean isKnown(@Nullable DesiredConsumers known, DesiredConsumer consumer) {
        DesiredConsumer before = known == null ? null : known.withId(consumer.id());
        return before != null && before.revision() == consumer.revision();
    }

    /** Also true for an inactive consumer that a client has created again. */
    private static boolean isMissing(@Nullable ConsumerSnapshot found, DesiredConsumer desired) {
        return found == null
                || !found.config().equals(desired.config())
                || found.revision() < desired.revision() && found.position().inactive();
    }
}
