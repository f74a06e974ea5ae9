package io.tidemark.gateway.subject.interest;

/**
 * Subscriptions that another node announced.
 *
 * @param count how many of them, at least 1
 * @param leaf the {@link Leaf#origin} that they are for; empty for the node's own clients
 */
public record RemoteInterest(String node, String queue, int count, String leaf) implements Interest {}
