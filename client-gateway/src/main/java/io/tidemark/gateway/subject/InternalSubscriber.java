package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.function.Consumer;

/**
 * An in-process subscriber that, like a client, receives messages from the clients of all nodes. The handler is called
 * on event loops and must not block.
 */
public record InternalSubscriber(SubjectRouter router, Consumer<Message> handler) implements Receiver {
    /** Subscribes the handler to the subject in the account. Returns a task that unsubscribes. Any thread. */
    public Runnable subscribe(String account, String subject) {
        Subscription subscription = new Subscription(this, subject, "", "", false);
        router.subscribe(account, subscription);
        return () -> router.unsubscribe(account, subscription);
    }

    @Override
    public boolean deliver(Subscription subscription, Message message) {
        handler.accept(message);
        return true;
    }
}
