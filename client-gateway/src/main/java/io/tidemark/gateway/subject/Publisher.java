package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.StreamTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sender of a message, and its way to streams and services. Called on the sender's thread; must not block. */
public interface Publisher {
    /** The sender, which gets its own messages only where it asked for them; null where it can't subscribe. */
    default @Nullable Receiver receiver() {
        return null;
    }

    /** Hears where the message goes; null where nobody asks. */
    default @Nullable MessageTrace trace() {
        return null;
    }

    /** The {@code Leaf#origin} that the message came from; empty for a client's or the server's own. */
    default String leaf() {
        return "";
    }

    /** Gives the account's streams the message. */
    void store(RouteCache account, List<StreamTarget> streams, Message message);

    /** Asks the service on behalf of the account; false where nobody answers. */
    boolean ask(InternalService service, String account, Message request);
}
