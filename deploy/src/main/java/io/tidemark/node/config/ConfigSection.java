package io.tidemark.node.config;

import io.tidemark.node.config.syntax.ConfigValue;
import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.DecimalValue;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.ListValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import io.tidemark.node.config.syntax.ConfigValue.Place;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one block of the file: what each does with a draft of the configuration. The rows are the only list of keys;
 * docs/configuration.md is written from them.
 *
 * <p>A release allows every name that it doesn't know as the name of a variable. So a name that is added to a released
 * block is written with a leading {@code +}, and isn't a key in a file that uses it as a variable.
 *
 * @param <D> what the rows change
 */
final class ConfigSection<D> {
    private static final Pattern SIZE = Pattern.compile("(-?[0-9]{1,18})([kKmMgGtT]?)[bB]?");
    private static final Pattern DURATION_PART =
            Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)");

    /** How a key is treated. */
    enum Support {
        USED,
        /** Known and harmless, but has no effect: causes a warning. */
        IGNORED,
        /** Known, but ignoring it would change the meaning of the configuration: causes an error. */
        REFUSED
    }

    /**
     * A key with its aliases. {@code fallback} (the default) and {@code sentence} (the description) are for the
     * documentation.
     */
    record Row<D>(
            Support support, List<String> spellings, String defaultText, String description, BiConsumer<D, Cell> set) {
        List<String> names() {
            return spellings.stream().map(spelling -> spelling.replace("+", "")).toList();
        }

        boolean yieldsToVariable(String key) {
            return spellings.contains("+" + key.toLowerCase(Locale.ROOT));
        }
    }

    /** A value being read, with its position in the file and the collector for errors. */
    record Cell(Place place, String key, ConfigValue value, Problems problems) {
        String text() {
            if (value instanceof TextValue text) {
                return text.text();
            }
            throw problems.wrongType(this, "string");
        }

        /** A string, or any other scalar as it was written: names and passwords may look like numbers. */
        String word() {
            if (value instanceof NumberValue number) {
                return number.written();
            } else if (value instanceof DecimalValue number) {
                return number.written();
            }
            return value instanceof BoolValue bool ? bool.written() : text();
        }

        /**
         * A password or a token. An empty one is rejected: it would disable authentication, and typically comes from a
         * template with an unset value.
         */
        String secret() {
            String secret = word();
            if (secret.isEmpty()) {
                throw problems.at(place, emptySecret());
            }
            return secret;
        }

        String emptySecret() {
            return key + " is empty: leave it out, or give it a value";
        }

        /** Null for an empty string. */
        @Nullable
        Path optionalPath() {
            return text().isEmpty() ? null : Path.of(text());
        }

        long number() {
            if (value instanceof NumberValue number) {
                return number.number();
            }
            throw problems.wrongType(this, "int64");
        }

        int count() {
            long number = number();
            if (number < Integer.MIN_VALUE || number > Integer.MAX_VALUE) {
                throw problems.at(place, "value " + number + " is out of range");
            }
            return (int) number;
        }

        /** A feature that is or was unsupported may be set to false, whatever its type. */
        boolean isOff() {
            return value instanceof BoolValue bool && !bool.value();
        }

        boolean flag() {
            if (value instanceof BoolValue bool) {
                return bool.value();
            }
            throw problems.wrongType(this, "bool");
        }

        /** A size: a number with its suffix, or a string like {@code 10G} (powers of 1024). */
        long size() {
            if (value instanceof TextValue text) {
                Matcher size = SIZE.matcher(text.text());
                if (size.matches()) {
                    int power = "kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT)) + 1;
                    return Long.parseLong(size.group(1)) << (size.group(2).isEmpty() ? 0 : 10 * power);
                }
            }
            return number();
        }

        /** For a limit that releases ignored whatever its value: anything but a size gives a warning, and 0. */
        long sizeOrWarning() {
            if (value instanceof NumberValue
                    || (value instanceof TextValue text
                            && SIZE.matcher(text.text()).matches())) {
                return size();
            }
            problems.warn("Configuration key \"" + key + "\" has no effect: its value isn't a number");
            return 0;
        }

        /** A Go duration, or whole seconds with a warning. */
        Duration duration() {
            if (value instanceof NumberValue seconds) {
                problems.warn("invalid use of field \"" + key + "\": " + key + " should be converted to a duration");
                return Duration.ofSeconds(seconds.number());
            }
            if (value instanceof DecimalValue seconds) {
                return Duration.ofNanos((long) (seconds.number() * 1e9));
            }
            return parseDuration(text());
        }

        /** Like {@link #duration}; empty for zero or less, which selects the default. */
        Optional<Duration> positiveDuration() {
            return Optional.of(duration()).filter(given -> given.compareTo(Duration.ZERO) > 0);
        }

        private Duration parseDuration(String text) {
            boolean negative = text.startsWith("-");
            String rest = negative || text.startsWith("+") ? text.substring(1) : text;
            Matcher part = DURATION_PART.matcher(rest);
            double nanos = 0;
            int end = 0;
            while (part.find() && part.start() == end) {
                nanos += Double.parseDouble(part.group(1)) * nanosPer(part.group(2));
                end = part.end();
            }
            if (rest.equals("0")) {
                return Duration.ZERO;
            }
            if (end == 0 || end != rest.length()) {
                throw problems.at(place, "error parsing " + key + ": time: invalid duration \"" + text + "\"");
            }
            return Duration.ofNanos((long) (negative ? -nanos : nanos));
        }

        private static double nanosPer(String unit) {
            return switch (unit) {
                case "ns" -> 1;
                case "us", "µs", "μs" -> 1e3;
                case "ms" -> 1e6;
                case "s" -> 1e9;
                case "m" -> 60e9;
                default -> 3600e9;
            };
        }

        MapValue map() {
            if (value instanceof MapValue map) {
                return map;
            }
            throw problems.wrongType(this, "map[string]interface {}");
        }

        /** The values of a map that holds only names or texts, by key. */
        Map<String, String> words() {
            Map<String, String> words = new LinkedHashMap<>();
            map().entries()
                    .forEach((name, entry) ->
                            words.put(name, new Cell(entry.place(), name, entry.value(), problems).word()));
            return words;
        }

        /** The elements of an array, or a list of just this value. */
        List<Cell> list() {
            if (value instanceof ListValue list) {
                List<Cell> cells = new ArrayList<>();
                for (ConfigValue element : list.values()) {
                    cells.add(new Cell(place, key, element, problems));
                }
                return cells;
            }
            return List.of(this);
        }
    }

    private final String name;
    private final List<Row<D>> rows;
    private final Map<String, Row<D>> byName = new HashMap<>();

    ConfigSection(String name, List<Row<D>> rows) {
        this.name = name;
        this.rows = List.copyOf(rows);
        for (Row<D> row : rows) {
            for (String key : row.names()) {
                byName.put(key, row);
            }
        }
    }

    static <D> Row<D> used(String names, String defaultText, String description, BiConsumer<D, Cell> set) {
        return new Row<>(Support.USED, List.of(names.split("/")), defaultText, description, set);
    }

    /** For a key that releases ignored whatever its value: an invalid value gives a warning instead of an error. */
    static <D> Row<D> usedIfValid(String names, String defaultText, String description, BiConsumer<D, Cell> set) {
        return used(
                names,
                defaultText,
                description,
                (draft, cell) -> cell.problems().asWarnings(cell.key(), () -> set.accept(draft, cell)));
    }

    static <D> Row<D> ignored(String names, String description) {
        return new Row<>(Support.IGNORED, List.of(names.split("/")), "", description, (draft, cell) -> {});
    }

    static <D> Row<D> refused(String names) {
        return new Row<>(Support.REFUSED, List.of(names.split("/")), "", "", (draft, cell) -> {});
    }

    String name() {
        return name;
    }

    boolean knows(String key) {
        return byName.containsKey(key.toLowerCase(Locale.ROOT));
    }

    List<Row<D>> rows() {
        return rows;
    }

    /** Applies every entry through its row. Collects all errors instead of stopping at the first. */
    void read(Cell cell, D draft) {
        read(cell.map(), cell.problems(), draft);
    }

    /** Like the method above, for a whole file. */
    void read(MapValue map, Problems problems, D draft) {
        for (Entry entry : map.entries().values()) {
            Row<D> row = byName.get(entry.key().toLowerCase(Locale.ROOT));
            if (row == null) {
                if (!problems.isVariable(entry.key())) {
                    problems.add(entry.place(), "unknown field \"" + entry.key() + "\"");
                }
                continue;
            }
            if (row.yieldsToVariable(entry.key()) && problems.definesVariable(entry)) {
                problems.warn(
                        "Configuration key \"" + path(entry.key()) + "\" has no effect: it is used as a variable");
                continue;
            }
            Cell cell = new Cell(entry.place(), entry.key(), entry.value(), problems);
            switch (row.support()) {
                case USED -> {
                    try {
                        row.set().accept(draft, cell);
                    } catch (Problems.Noted noted) {
                        // The error is already recorded; go on to check the remaining keys.
                        continue;
                    }
                }
                case IGNORED -> problems.warn("Configuration key \"" + path(entry.key()) + "\" has no effect");
                case REFUSED -> {
                    if (!cell.isOff()) {
                        problems.add(entry.place(), "field \"" + path(entry.key()) + "\" is not supported yet");
                    }
                }
            }
        }
    }

    private String path(String key) {
        return name.isEmpty() ? key : name + "." + key;
    }
}
