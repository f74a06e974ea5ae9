package io.tidemark.gateway.subject.interest;

/**
 * The key under which a node counts its subscriptions and announces them to other nodes.
 *
 * @param queue empty for plain subscriptions
 * @param leaf the {@link Leaf#origin} of the subscriptions; empty for the node's own clients
 */
public record LocalInterest(String account, String subject, String queue, String leaf) {
    /** The interest of the node's own clients. */
    public LocalInterest(String account, String subject, String queue) {
        this(account, subject, queue, "");
    }
}
