package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;

/** Where answers and events go. The router of subjects implements it. Any thread. */
public interface ApiReplies {
    /**
     * Sends to whoever takes the reply subject: subscribers, on any node, and streams.
     *
     * @param headers a raw header block, empty for none
     */
    void reply(String account, String replySubject, Bytes headers, Bytes payload);

    /** Sends a message that asks for an answer. False where nobody listens: nothing was sent. */
    boolean request(String account, String subject, String reply, Bytes payload);

    /** True where somebody subscribes, on any node. */
    boolean hasSubscribers(String account, String subject);

    /** True where somebody, on any node, subscribes to exactly this subject: a wildcard that covers it doesn't count. */
    boolean isNamed(String account, String subject);

    /** True where a subscriber or a stream takes it: events that nobody gets aren't built. */
    boolean isTaken(String account, String subject);

    /** Publishes an ordinary message: an event. */
    void publish(String account, String subject, Bytes payload);
}
