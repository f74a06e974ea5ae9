package io.tidemark.gateway.subject;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates the streams of templates. Any thread. */
public interface StreamCreator {
    /** For a node that has no templates. */
    StreamCreator NONE = (account, template, subject, closed) ->
            CompletableFuture.completedFuture(Optional.of(JetStreamApiError.TEMPLATE_NOT_FOUND.rejected()));

    /**
     * Completes with the reason why the subject can't get a stream, or empty when its messages should be routed again.
     * Never fails.
     *
     * @param template the name of the template that matched; empty if the message was routed to a stream
     * @param closed the number of a stream that has reported that it is closed, which is deleted first; 0 for none
     */
    CompletableFuture<Optional<Rejected>> streamFor(String account, String template, String subject, int closed);
}
