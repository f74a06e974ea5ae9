package io.tidemark.gateway.subject.interest;

import java.util.List;

/**
 * A server on the other side of a leaf node connection, as the hub or as the leaf. It subscribes for its own clients, and gets
 * each message once. Any thread.
 */
public interface Leaf {
    /** What the origin of a hub begins with: hubs don't hear what other hubs listen to. */
    String HUB = "hub:";

    /** What monitoring calls it. */
    default MessageTrace.Connection connection() {
        return new MessageTrace.Connection(MessageTrace.Kind.LEAF, 0, origin());
    }

    /** What its messages are known by, also on other nodes: they don't go back there. Never empty. */
    String origin();

    /**
     * Sends it a message for its plain subscribers, and for one member of each of these queue groups.
     *
     * @param to what the subscriptions match; the message may show another subject
     * @return false where it doesn't take it
     */
    boolean deliver(String to, Message message, List<String> queues);
}
