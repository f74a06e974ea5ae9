package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.function.Consumer;

/**
 * Subscribes within the node, as a client does: messages from the clients of every node come in. The handler is called on
 * event loops and must not block.
 */
public record InternalSubscriber(SubjectRouter router, Consumer<Message> handler) implements Receiver {
    /** From here on what is sent to the subject, in that account, goes to the handler. What it returns ends that. Any thread. */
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
