package io.tidemark.gateway.subject.interest;

/** The interest of an internal service, present in every account. */
public record ServiceInterest(InternalService service) implements Interest {}
