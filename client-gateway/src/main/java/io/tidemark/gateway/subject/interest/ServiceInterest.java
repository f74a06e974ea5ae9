package io.tidemark.gateway.subject.interest;

/** A service of the node's own: it is there in every account. */
public record ServiceInterest(InternalService service) implements Interest {}
