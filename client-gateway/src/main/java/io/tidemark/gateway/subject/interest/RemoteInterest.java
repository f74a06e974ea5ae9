package io.tidemark.gateway.subject.interest;

/**
 * Subscriptions that another node announced.
 *
 * @param count the number of subscriptions, at least 1
 * @param leaf the {@link Leaf#origin} of the subscriptions; empty for that node's own clients
 */
public record RemoteInterest(String node, String queue, int count, String leaf) implements Interest {}
