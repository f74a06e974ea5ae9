package io.tidemark.gateway.subject.interest;

/**
 * Interest received over a leaf node connection.
 *
 * @param count the number of subscriptions, at least 1
 */
public record LeafInterest(Leaf leaf, String queue, int count) implements Interest {}
