package io.tidemark.gateway.api.account;

import io.tidemark.gateway.api.request.ClientDescription;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.DesiredConsumer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client may configure dead letters for a consumer. They are written to another stream, so the client
 * needs permission to write to that stream.
 */
public final class DeadLetterPermissions {
    private DeadLetterPermissions() {}

    /** @param known the existing consumer of that name, if any; keeping its current target needs no permission */
    public static Optional<Rejected> check(
            MetaImage image,
            String account,
            ClientDescription client,
            ConsumerConfig config,
            @Nullable DesiredConsumer known) {
        String target = config.extension().deadLetters();
        if (target.isEmpty()
                || (known != null && known.config().extension().deadLetters().equals(target))) {
            return Optional.empty();
        }
        String update = "$JS.API.STREAM.UPDATE." + target;
        List<String> subjects = image.stream(account, target)
                .map(stream -> stream.config().subjects())
                .orElse(List.of());
        return client.mayPublish(update)
                        || (!subjects.isEmpty() && subjects.stream().allMatch(client::mayPublish))
                ? Optional.empty()
                : Optional.of(JetStreamApiError.CONSUMER_CREATE.with("dead letters for stream " + target
                        + " need a user of its account who may publish to all of its subjects, or to " + update));
    }
}
