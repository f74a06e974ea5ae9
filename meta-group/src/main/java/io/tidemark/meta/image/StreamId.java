package io.tidemark.meta.image;

/** A stream's random id; a stream that is deleted and recreated under the same name gets a new one. */
public record StreamId(String value) {}
