package io.tidemark.stream.model.subject;

/**
 * The config of a subject transform, which {@link SubjectMapper} executes.
 *
 * @param source the subjects to transform; empty for all
 * @param destination the pattern of the new subject; empty for no change
 */
public record SubjectTransform(String source, String destination) {}
