package io.tidemark.gateway.subject.interest;

/**
 * A kind of subscription that this node has for others to hear of.
 *
 * @param queue empty for plain ones
 * @param leaf the {@link Leaf#origin} that it is for; empty for this node's own clients
 */
public record LocalInterest(String account, String subject, String queue, String leaf) {
    /** The interest of clients. */
    public LocalInterest(String account, String subject, String queue) {
        this(account, subject, queue, "");
    }
}
