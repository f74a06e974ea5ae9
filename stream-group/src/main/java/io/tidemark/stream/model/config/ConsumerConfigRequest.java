package io.tidemark.stream.model.config;

import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.FilterForm;
import io.tidemark.stream.model.config.ConsumerConfig.NamedBy;
import io.tidemark.stream.model.config.ConsumerConfig.PullLimits;
import io.tidemark.stream.model.config.ConsumerConfig.Push;
import io.tidemark.stream.model.config.ConsumerConfig.ReplayPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import java.util.List;
import java.util.Map;

/**
 * A consumer config as the client sent it. {@link ConsumerConfigRules} validates and completes the config.
 *
 * @param raw as sent: omitted fields are 0, empty or the first enum constant; holds the JSON {@code name} and the list
 *     form of the filter
 * @param durableName empty if not sent
 * @param filterSubject the single-subject form of the filter; empty if not sent
 * @param hasStartTime whether {@code opt_start_time} was sent
 * @param pedantic whether to reject values that would otherwise be corrected silently
 * @param sourcing whether the consumer is requested for a mirror or source
 */
public record ConsumerConfigRequest(
        ConsumerConfig raw,
        String durableName,
        String filterSubject,
        boolean hasStartTime,
        boolean pedantic,
        boolean sourcing) {
    /** A config with every field omitted. */
    public static final ConsumerConfig EMPTY = new ConsumerConfig(
            "",
            NamedBy.GENERATED,
            "",
            new Start(DeliverPolicy.ALL, 0, 0),
            AckPolicy.NONE,
            0,
            0,
            List.of(),
            List.of(),
            FilterForm.LIST,
            ReplayPolicy.INSTANT,
            0,
            "",
            0,
            false,
            new PullLimits(0, 0, 0, 0),
            new Push("", "", 0, false),
            0,
            0,
            false,
            false,
            Map.of(),
            ConsumerConfig.Priority.NONE,
            0);

    /** The name that the client chose; empty if the server must generate one. */
    public String chosenName() {
        return durableName.isEmpty() ? raw.name() : durableName;
    }

    /** A copy with the name from the request's subject. A durable name is kept. */
    public ConsumerConfigRequest named(String name) {
        return new ConsumerConfigRequest(raw.named(name), durableName, filterSubject, hasStartTime, pedantic, sourcing);
    }
}
