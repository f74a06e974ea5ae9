package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.stream.model.subject.SubjectMapper;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** An account's subject mappings, which rewrite the subjects that its clients publish to. Immutable. */
public final class SubjectMappings {
    public static final SubjectMappings NONE = new SubjectMappings(List.of());
    private static final int WHOLE = 100;

    private final List<Mapping> mappings;
    private final Set<String> sources;

    /** The first mapping that matches a subject applies. */
    public SubjectMappings(List<Mapping> mappings) {
        this.mappings = List.copyOf(mappings);
        sources = mappings.stream().map(Mapping::source).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The weighted destinations of one source pattern. If the weights total less than 100, the remaining share keeps
     * its subject.
     */
    public record Mapping(String source, List<Destination> destinations) {
        public Mapping {
            destinations = List.copyOf(destinations);
        }
    }

    /** One destination of a mapping; {@code weight} is in percent. */
    public record Destination(String subject, SubjectMapper mapper, int weight) {
        /** Throws {@link IllegalArgumentException} if the subject can't be derived from the source. */
        public static Destination of(String source, String subject, int weight) {
            return new Destination(subject, SubjectImport.mapper(source, subject), weight);
        }
    }

    List<Mapping> all() {
        return mappings;
    }

    Set<String> sources() {
        return sources;
    }

    boolean matches(String subject) {
        return !isEmpty()
                && mappings.stream()
                        .anyMatch(mapping ->
                                mapping.destinations().get(0).mapper().matches(subject));
    }

    boolean isEmpty() {
        return mappings.isEmpty();
    }

    /** Returns the mapped subject. {@code random} returns a number below its argument. */
    public String map(String subject, IntUnaryOperator random) {
        for (Mapping mapping : mappings) {
            if (mapping.destinations().get(0).mapper().matches(subject)) {
                return map(mapping, subject, random);
            }
        }
        return subject;
    }

    private static String map(Mapping mapping, String subject, IntUnaryOperator random) {
        int drawn = mapping.destinations().get(0).weight() == WHOLE ? 0 : random.applyAsInt(WHOLE);
        for (Destination destination : mapping.destinations()) {
            if (drawn < destination.weight()) {
                return destination.mapper().map(subject, random);
            }
            drawn -= destination.weight();
        }
        return subject;
    }
}
