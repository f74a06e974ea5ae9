package io.tidemark.stream.model.subject;

/**
 * Gives subjects other names: see {@link SubjectMapper}, which does it.
 *
 * @param source which subjects; empty for all
 * @param destination what they become; empty for no change
 */
public record SubjectTransform(String source, String destination) {}
