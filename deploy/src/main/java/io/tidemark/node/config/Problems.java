package io.tidemark.node.config;

import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Collects the errors and warnings of one configuration file, in order. */
final class Problems {
    /** Aborts the reading of a key whose error has been recorded. */
    static final class Noted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Noted(String message) {
            super(message);
        }
    }

    private final Set<String> variables;
    private final List<String> mistakes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** {@code variables} are the keys that are referenced as variables; they aren't reported as unknown. */
    Problems(Set<String> variables) {
        this.variables = Set.copyOf(variables);
    }

    boolean isVariable(String key) {
        return variables.contains(key);
    }

    void add(Place place, String message) {
        mistakes.add(place + ": " + message);
    }

    /** Records the error. Throw the returned exception to skip the rest of the key. */
    Noted at(Place place, String message) {
        add(place, message);
        return new Noted(message);
    }

    Noted wrongType(ConfigSection.Cell cell, String wanted) {
        return at(
                cell.place(),
                "interface conversion: interface {} is " + cell.value().typeName() + ", not " + wanted);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    List<String> warnings() {
        return warnings;
    }

    /** If there are errors, throws a {@link ConfigException} that lists all of them, one per line. */
    void check() {
        if (!mistakes.isEmpty()) {
            throw new ConfigException(String.join("\n", mistakes) + "\n");
        }
    }
}
