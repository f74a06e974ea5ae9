package io.tidemark.gateway.subject.interest;

/** The interest of another node's streams, used if this node has no store. */
public record RemoteStreams(String node) implements Interest {}
