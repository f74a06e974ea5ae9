package io.tidemark.gateway.subject.interest;

import io.tidemark.storage.Bytes;
import java.util.function.Predicate;

/** A service inside the node that answers requests under a subject prefix. */
public interface InternalService {
    /**
     * Accepts the request, or returns false, in which case the client gets a no responders status. Called on the
     * client's event loop; must not block. Responses go through the outbox.
     */
    boolean offer(Request request);

    /** Called on an event loop after all requests from a burst of reads have been offered. */
    default void burstEnded(int loop) {}

    /**
     * A request that a client published to a service.
     *
     * @param reply empty for none
     * @param headers the raw header block, empty for none
     */
    record Request(String subject, String reply, Bytes headers, Bytes payload, Requester requester) {
        public Request(Message message, Requester requester) {
            this(message.subject(), message.reply(), message.headers(), message.payload(), requester);
        }
    }

    /**
     * The client that sent a request.
     *
     * @param user empty if no user is logged in
     * @param connectionId the session ID
     * @param mayPublish whether the client may publish to every subject that a pattern matches; always false if the
     *     request came through an import
     */
    record Requester(String account, String user, long connectionId, int loop, Predicate<String> mayPublish) {}
}
