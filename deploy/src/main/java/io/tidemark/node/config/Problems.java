package io.tidemark.node.config;

import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigFile.Variables;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.Place;
import java.util.ArrayList;
import java.util.List;

/** Collects the errors and warnings of one configuration file, in order. */
final class Problems {
    /** Aborts the reading of a key whose error has been recorded. */
    static final class Noted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Noted(String message) {
            super(message);
        }
    }

    private final Variables variables;
    private final List<String> mistakes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    Problems(Variables variables) {
        this.variables = variables;
    }

    /** Whether a variable of this name is used anywhere. Such a key isn't reported as unknown. */
    boolean isVariable(String key) {
        return variables.names().contains(key);
    }

    /** Whether a variable has taken its value from this very entry. */
    boolean definesVariable(Entry entry) {
        return variables.definitions().contains(entry.place());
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

    /** Reads a key, and turns its errors into warnings. */
    void asWarnings(String key, Runnable reading) {
        int before = mistakes.size();
        try {
            reading.run();
        } finally {
            List<String> added = mistakes.subList(before, mistakes.size());
            added.forEach(mistake -> warn("Ignoring an invalid value of \"" + key + "\": " + mistake));
            added.clear();
        }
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
