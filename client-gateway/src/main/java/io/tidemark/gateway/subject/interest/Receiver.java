package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.stream.model.message.MessageRun;
import org.jspecify.annotations.Nullable;

/** A subscriber: a client's session or a component inside the node. All methods may be called on any thread. */
public interface Receiver {
    /**
     * Delivers a message for one of the receiver's subscriptions. Returns false if the subscription is closed, so that
     * another subscriber can take the message.
     */
    boolean deliver(Subscription subscription, Message message);

    /**
     * Delivers a message together with the matched subject, which differs from the message's subject in a consumer
     * delivery.
     */
    default boolean deliver(Subscription subscription, String to, Message message) {
        return deliver(subscription, message);
    }

    /** Takes as many of the run's messages as possible in one step. The rest are delivered one by one. */
    default void take(Subscription subscription, MessageRun run) {}

    /** False while the receiver has so much pending that a consumer should pause. */
    default boolean hasRoom() {
        return true;
    }

    /** Identifies the receiver in message traces. */
    default MessageTrace.Connection connection() {
        return MessageTrace.Connection.INTERNAL;
    }

    /** Identifies the receiver to services and in latency metrics; null unless it is a connection. */
    default @Nullable ClientInfo clientInfo() {
        return null;
    }

    /** False if the receiver's permissions deny messages on this subject. */
    default boolean maySee(Subscription subscription, String subject) {
        return true;
    }

    /** False if the receiver doesn't want its own messages back. */
    default boolean wantsEcho() {
        return true;
    }

    /** A receiver that may forward messages, and so needs the subject that they were sent to. */
    interface Forwarding extends Receiver {
        @Override
        boolean deliver(Subscription subscription, String to, Message message);

        @Override
        default boolean deliver(Subscription subscription, Message message) {
            return deliver(subscription, message.subject(), message);
        }
    }
}
