package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;

/** Sends the API's responses and advisories. Implemented by the subject router. Thread-safe. */
public interface ApiReplies {
    /**
     * Sends a response to the reply subject's subscribers on any node, and to streams that capture it.
     *
     * @param headers a raw header block, empty for none
     */
    void reply(String account, String replySubject, Bytes headers, Bytes payload);

    /** Sends a message with a reply subject. Returns false, and sends nothing, if there is no subscriber. */
    boolean request(String account, String subject, String reply, Bytes payload);

    /** True if the subject has a subscriber on any node. */
    boolean hasSubscribers(String account, String subject);

    /** True if any node has a subscription to exactly this subject. Matching wildcards don't count. */
    boolean hasExactSubscription(String account, String subject);

    /**
     * True if a subscriber or a stream would receive the subject. Used to avoid building advisories without a
     * recipient.
     */
    boolean isTaken(String account, String subject);

    /** Publishes an advisory as an ordinary message. */
    void publish(String account, String subject, Bytes payload);
}
