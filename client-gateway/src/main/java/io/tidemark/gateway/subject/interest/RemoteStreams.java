package io.tidemark.gateway.subject.interest;

/** Streams of another node, where this one has no store. */
public record RemoteStreams(String node) implements Interest {}
