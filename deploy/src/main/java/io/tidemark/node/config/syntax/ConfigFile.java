package io.tidemark.node.config.syntax;

import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.DecimalValue;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.ListValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import io.tidemark.node.config.syntax.ConfigValue.Place;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a configuration file: maps, arrays, numbers with size suffixes, variables and includes. It knows no keys. The
 * format and the error messages are nats-server's.
 */
public final class ConfigFile {
    private static final Pattern NUMBER = Pattern.compile("(-?[0-9]+)([a-zA-Z]*)");
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]+\\.[0-9]+");
    private static final Pattern DECIMAL_WITH_SUFFIX = Pattern.compile("-?[0-9]+\\.[0-9]+(?i:[kmgtpe](i?b)?)");
    private static final String SIZES = "kmgtpe";
    private static final int MAX_DEPTH = 200;
    private static final Set<String> TRUE = Set.of("true", "yes", "on");
    private static final Set<String> FALSE = Set.of("false", "no", "off");

    private final String file;
    private final @Nullable Path directory;
    private final ConfigScanner in;
    private final Function<String, @Nullable String> environment;
    private final Deque<Map<String, Entry>> scopes;
    private final Variables referenced;
    private final Set<String> resolving = new HashSet<>();
    /** The current nesting depth of blocks, arrays and included files. */
    private int depth;

    private ConfigFile(
            String file,
            @Nullable Path directory,
            String text,
            Function<String, @Nullable String> environment,
            Deque<Map<String, Entry>> scopes,
            Variables referenced) {
        this.file = file;
        this.directory = directory;
        in = new ConfigScanner(file, text);
        this.environment = environment;
        this.scopes = scopes;
        this.referenced = referenced;
    }

    /**
     * A parsed file.
     *
     * @param digest {@code sha256:…} of the values, independent of layout and comments
     */
    public record Parsed(MapValue root, Variables referenced, String digest) {}

    /**
     * The variables that a file refers to.
     *
     * @param names includes those of the environment
     * @param definitions the places of the keys whose values were used
     */
    public record Variables(Set<String> names, Set<Place> definitions) {
        public static final Variables NONE = new Variables(Set.of(), Set.of());
    }

    /** Thrown if a variable refers to itself, directly or indirectly. */
    private static final class VariableCycle extends RuntimeException {
        private static final long serialVersionUID = 1L;

        VariableCycle(String name) {
            super("variable reference cycle for '" + name + "'");
        }
    }

    /** Throws {@link ConfigException} with a message for the user. */
    public static Parsed read(Path path, Function<String, @Nullable String> environment) {
        String text;
        try {
            text = ConfigText.read(path);
        } catch (IOException failed) {
            throw ConfigException.opening("", path, failed);
        }
        Variables referenced = new Variables(new HashSet<>(), new HashSet<>());
        MapValue root;
        try {
            root = new ConfigFile(
                            path.toString(),
                            path.toAbsolutePath().getParent(),
                            text,
                            environment,
                            new ArrayDeque<>(),
                            referenced)
                    .document();
        } catch (VariableCycle cycle) {
            throw new ConfigException(String.valueOf(cycle.getMessage()));
        }
        if (root.entries().isEmpty()) {
            throw new ConfigException(path + ": config has no values or is empty");
        }
        return new Parsed(root, referenced, ConfigDigest.of(root));
    }

    private MapValue document() {
        Map<String, Entry> entries = new LinkedHashMap<>();
        scopes.push(entries);
        pairsOfFile(entries);
        scopes.pop();
        return new MapValue(entries);
    }

    /** Braces around a file's pairs mean nothing, and needn't match. */
    private void pairsOfFile(Map<String, Entry> entries) {
        for (in.skipBetween(); !in.isAtEnd(); in.skipBetween()) {
            if (in.peek() == '{' || in.peek() == '}') {
                in.skip();
            } else {
                pair(entries);
                endOfPair();
            }
        }
    }

    private void pairsOfBlock(Map<String, Entry> entries) {
        while (true) {
            in.skipBetween();
            if (in.isAtEnd()) {
                throw in.parseError("Unexpected EOF processing map");
            }
            if (in.peek() == '}') {
                in.skip();
                return;
            }
            pair(entries);
            endOfPair();
        }
    }

    private void pair(Map<String, Entry> entries) {
        Place place = in.place();
        boolean quoted = in.peek() == '"' || in.peek() == '\'';
        String key = quoted ? in.quotedText() : in.bareKey();
        if (key.isEmpty()) {
            throw in.parseError("Unexpected key separator '" + in.peek() + "'");
        }
        boolean blank = in.skipBlanks();
        if (!quoted && blank && key.equalsIgnoreCase("include") && in.peek() != '=' && in.peek() != ':') {
            include(entries);
            return;
        }
        skipLineEnds();
        if (in.peek() == '=' || in.peek() == ':') {
            in.skip();
            in.skipBlanks();
            if (scopes.size() > 1) {
                skipLineEnds(); // only inside a block may a value follow its separator on a later line
            }
            if (in.peek() == '\n' || in.peek() == '}') {
                throw in.parseError("Expected value but found " + (in.peek() == '\n' ? "new line" : "'}'"));
            }
        } else if (in.isAtEnd() || in.peek() == '}') {
            throw new ConfigException("config is invalid (" + place + ")");
        }
        ConfigValue value = value(false);
        entries.put(key, new Entry(key, place, value));
    }

    private void skipLineEnds() {
        if (in.peek() == '\n') {
            in.skipSpaceAndComments();
        }
    }

    private void include(Map<String, Entry> entries) {
        ConfigValue value = value(false);
        if (!(value instanceof TextValue name)) {
            throw in.parseError("Expected a file name after include");
        }
        Path path = directory == null ? Path.of(name.text()) : directory.resolve(name.text());
        String included;
        try {
            included = ConfigText.read(path);
        } catch (IOException failed) {
            throw ConfigException.opening("error parsing include file '" + name.text() + "', ", path, failed);
        }
        ConfigFile file = new ConfigFile(
                path.toString(), path.toAbsolutePath().getParent(), included, environment, scopes, referenced);
        file.depth = depth;
        file.enter();
        file.pairsOfFile(entries);
    }

    private void enter() {
        if (++depth > MAX_DEPTH) {
            throw in.parseError("More than " + MAX_DEPTH + " blocks, arrays and included files in one another");
        }
    }

    private ConfigValue value(boolean inArray) {
        return switch (in.peek()) {
            case '{' -> map();
            case '[' -> {
                in.skip();
                yield list();
            }
            case '"', '\'' -> new TextValue(in.checked(in.quotedText()));
            case '(' -> new TextValue(in.checked(in.block()));
            default -> bareValue(in.checked(in.bareWord(inArray)));
        };
    }

    private MapValue map() {
        enter();
        in.skip();
        Map<String, Entry> entries = new LinkedHashMap<>();
        scopes.push(entries);
        pairsOfBlock(entries);
        scopes.pop();
        depth--;
        return new MapValue(entries);
    }

    private ListValue list() {
        enter();
        List<ConfigValue> values = new ArrayList<>();
        while (true) {
            in.skipSpaceAndComments();
            if (in.isAtEnd()) {
                throw in.parseError("Unexpected EOF processing array");
            }
            if (in.peek() == ']') {
                in.skip();
                depth--;
                return new ListValue(values);
            }
            if (in.peek() == ',') {
                throw in.parseError("Unexpected array value terminator ','");
            }
            values.add(value(true));
            int before = in.line();
            in.skipSpaceAndComments();
            if (in.peek() == ',') {
                in.skip();
            } else if (in.peek() != ']' && in.line() == before) {
                throw in.parseError("Expected an array value terminator ',' or an array terminator ']', but got '"
                        + in.peek() + "' instead");
            }
        }
    }

    private ConfigValue bareValue(String word) {
        if (!word.isEmpty() && "“”„‘’«»".indexOf(word.charAt(0)) >= 0) {
            throw in.parseError("Quotes have to be straight, not " + word.charAt(0));
        }
        if (word.startsWith("$") && word.length() > 1 && !word.startsWith("$2a$")) {
            return variable(word.substring(1));
        }
        String lower = word.toLowerCase(Locale.ROOT);
        if (TRUE.contains(lower)) {
            return new BoolValue(true, word);
        }
        if (FALSE.contains(lower)) {
            return new BoolValue(false, word);
        }
        Matcher number = NUMBER.matcher(word);
        if (number.matches()) {
            long scale = scale(number.group(2));
            if (scale > 0) {
                try {
                    return new NumberValue(Math.multiplyExact(Long.parseLong(number.group(1)), scale), word);
                } catch (ArithmeticException | NumberFormatException tooLarge) {
                    throw in.parseError("Integer '" + word + "' is out of the range");
                }
            }
        }
        if (DECIMAL.matcher(word).matches()) {
            return new DecimalValue(Double.parseDouble(word), word);
        }
        if (DECIMAL_WITH_SUFFIX.matcher(word).matches()) {
            throw in.parseError("Expected a top-level value to end with a new line, comment or EOF, but got '"
                    + word.charAt(word.length() - 1) + "' instead.");
        }
        return new TextValue(word);
    }

    private ConfigValue variable(String name) {
        referenced.names().add(name);
        for (Map<String, Entry> scope : scopes) {
            Entry found = scope.get(name);
            if (found != null) {
                referenced.definitions().add(found.place());
                return found.value();
            }
        }
        String outside = environment.apply(name);
        if (outside == null) {
            throw new ConfigException(
                    "variable reference for '" + name + "' on line " + in.line() + " can not be found");
        }
        if (!resolving.add(name)) {
            throw new VariableCycle(name);
        }
        ConfigFile inner = new ConfigFile(file, directory, outside, environment, scopes, referenced);
        inner.resolving.addAll(resolving);
        try {
            return inner.onlyValue();
        } finally {
            resolving.remove(name);
        }
    }

    /**
     * Parses the whole text as one value. Text that isn't a single valid value, as is common for secrets, is taken as a
     * literal string.
     */
    private ConfigValue onlyValue() {
        in.skipBlanks();
        ConfigValue value;
        try {
            value = value(false);
        } catch (ConfigException notOne) {
            return new TextValue(in.text());
        }
        return in.isRestBlank() ? value : new TextValue(in.text());
    }

    /** The multiplier of a size suffix: 1 if the suffix is empty, 0 if it is invalid. */
    private static long scale(String suffix) {
        if (suffix.isEmpty()) {
            return 1;
        }
        String lower = suffix.toLowerCase(Locale.ROOT);
        int power = SIZES.indexOf(lower.charAt(0)) + 1;
        if (power == 0) {
            return 0;
        }
        return switch (lower.substring(1)) {
            case "" -> power(1000, power);
            case "b", "i", "ib" -> power(1024, power);
            default -> 0;
        };
    }

    private static long power(long base, int exponent) {
        long result = 1;
        for (int i = 0; i < exponent; i++) {
            result *= base;
        }
        return result;
    }

    /** A pair is terminated by a newline, a comma, a semicolon, the end of the map or the end of the file. */
    private void endOfPair() {
        in.skipBlanks();
        in.skipComment();
        if (!in.isAtEnd() && in.peek() != '\n' && in.peek() != ',' && in.peek() != ';' && in.peek() != '}') {
            throw in.parseError("Expected a top-level value to end with a new line, comment or EOF, but got '"
                    + in.peek() + "' instead.");
        }
    }
}
