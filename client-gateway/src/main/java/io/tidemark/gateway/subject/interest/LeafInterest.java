package io.tidemark.gateway.subject.interest;

/**
 * Subscriptions that a leaf node connection told of.
 *
 * @param count how many of them, at least 1
 */
public record LeafInterest(Leaf leaf, String queue, int count) implements Interest {}
