package io.tidemark.gateway.subject.interest;

import io.tidemark.stream.model.message.MessageRun;

/** A subscriber: a client's session, or something in the node itself. All of it may be called on any thread. */
public interface Receiver {
    /** Gives it a message for one of its subscriptions; false where that is over, and somebody else may have it. */
    boolean deliver(Subscription subscription, Message message);

    /** The same, with the subject that was matched: a consumer's message shows another one. */
    default boolean deliver(Subscription subscription, String to, Message message) {
        return deliver(subscription, message);
    }

    /** Takes as many of the run's messages as it can at once; the others are delivered one by one. */
    default void take(Subscription subscription, MessageRun run) {}

    /** False while so much waits for it that a consumer should pause. */
    default boolean hasRoom() {
        return true;
    }

    /** What monitoring calls it. */
    default MessageTrace.Connection connection() {
        return MessageTrace.Connection.INTERNAL;
    }

    /** False where it may not see what is sent to this subject. */
    default boolean maySee(Subscription subscription, String subject) {
        return true;
    }

    /** False where it doesn't want its own messages back. */
    default boolean wantsEcho() {
        return true;
    }

    /** A receiver that may send messages on, and so needs the subject that they were sent to. */
    interface Forwarding extends Receiver {
        @Override
        boolean deliver(Subscription subscription, String to, Message message);

        @Override
        default boolean deliver(Subscription subscription, Message message) {
            return deliver(subscription, message.subject(), message);
        }
    }
}
