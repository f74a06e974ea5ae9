package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.latency.ClientInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sender of a message, with its access to streams and services. Called on the sender's thread; must not block. */
public interface Publisher {
    /**
     * The sender as a subscriber, which receives its own messages only if echo is on; null if the sender can't
     * subscribe.
     */
    default @Nullable Receiver receiver() {
        return null;
    }

    /** The sender's connection; null if it has none. */
    default @Nullable ClientInfo clientInfo() {
        Receiver own = receiver();
        return own == null ? null : own.clientInfo();
    }

    /** Records where the message goes; null if it isn't traced. */
    default @Nullable MessageTrace trace() {
        return null;
    }

    /** The {@code Leaf#origin} that the message came from; empty for a message from a client or the server itself. */
    default String leaf() {
        return "";
    }

    /** Appends the message to the account's streams. */
    void store(RouteCache account, List<StreamTarget> streams, Message message);

    /** Sends a request to the service on behalf of the account. Returns false if the service won't respond. */
    boolean ask(InternalService service, String account, Message request);
}
