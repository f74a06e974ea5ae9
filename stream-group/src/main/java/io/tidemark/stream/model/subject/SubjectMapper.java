package io.tidemark.stream.model.subject;

import io.tidemark.stream.model.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A compiled {@link SubjectTransform}. Each destination token is a literal, {@code >} (the tokens that the source's
 * {@code >} matched), or a function of the tokens that the source's {@code *} wildcards matched, numbered from 1:
 * {@code $2}, {@code {{wildcard(2)}}}, {@code {{partition(10,1,2)}}}, {@code {{split(1,-)}}}, {@code
 * {{slicefromleft(1,3)}}} and so on. Immutable; mappers with the same source and destination are equal.
 */
public final class SubjectMapper {
    private static final Pattern CALL = Pattern.compile("\\{\\{\\s*(\\w+)\\s*\\((.*)\\)\\s*}}");
    private static final Pattern DOLLAR = Pattern.compile("\\$(\\d+)");

    private final Subject source;
    private final String destination;
    private final List<Part> parts;

    private SubjectMapper(Subject source, String destination, List<Part> parts) {
        this.source = source;
        this.destination = destination;
        this.parts = parts;
    }

    /** One token of the destination, made from the subject's tokens. */
    private interface Part {
        String of(String[] tokens, IntUnaryOperator random);
    }

    /** An invalid destination, with nats-server's error text. */
    private static final class Problem extends Exception {
        private Problem(String text) {
            super(text, null, false, false);
        }

        private Problem(String text, String token) {
            this("invalid mapping destination: " + text + " in " + token);
        }
    }

    /** The error in the destination; empty if the destination is valid for the source. The source must be valid. */
    public static Optional<String> problem(SubjectTransform transform) {
        try {
            parse(sourceOf(transform), transform.destination());
            // Only new transforms are checked for this. Stored ones keep using such a token as a literal.
            for (String token : transform.destination().split("\\.", -1)) {
                if (token.length() > 4
                        && token.startsWith("{{")
                        && token.endsWith("}}")
                        && !CALL.matcher(token).matches()) {
                    throw new Problem("unknown function", token);
                }
            }

            return Optional.empty();
        } catch (Problem problem) {
            return Optional.of(String.valueOf(problem.getMessage()));
        }
    }

    /**
     * The transform's mapper; empty if the transform has no destination. Throws if {@link #problem} reports an error.
     */
    public static Optional<SubjectMapper> of(SubjectTransform transform) {
        if (transform.destination().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(sourceOf(transform), transform.destination()));
        } catch (Problem problem) {
            throw new IllegalArgumentException(transform + ": " + problem.getMessage(), problem);
        }
    }

    /** The source, or {@code >} if omitted. */
    public static String sourceOf(SubjectTransform transform) {
        return transform.source().isEmpty() ? ">" : transform.source();
    }

    /** Whether the transform applies to this literal subject. */
    public boolean matches(String subject) {
        return source.matches(subject);
    }

    /**
     * The transformed subject; unchanged if the source does not match.
     *
     * @param random returns a value from 0 (inclusive) to its argument (exclusive)
     */
    public String map(String subject, IntUnaryOperator random) {
        if (!source.matches(subject)) {
            return subject;
        }
        String[] tokens = subject.split("\\.", -1);
        StringBuilder mapped = new StringBuilder(subject.length() + 16);
        for (Part part : parts) {
            String made = part.of(tokens, random);
            if (!made.isEmpty()) {
                mapped.append(mapped.length() == 0 ? "" : ".").append(made);
            }
        }
        return mapped.toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SubjectMapper mapper
                && source.equals(mapper.source)
                && destination.equals(mapper.destination);
    }

    @Override
    public int hashCode() {
        return 31 * source.hashCode() + destination.hashCode();
    }

    private static SubjectMapper parse(String source, String destination) throws Problem {
        String[] from = source.split("\\.", -1);
        String[] to = destination.split("\\.", -1);
        int[] wildcards = wildcards(from);
        if (Arrays.asList(to).contains("")) {
            throw new Problem("invalid mapping destination: invalid transform");
        }
        boolean takesRest = from[from.length - 1].equals(">");
        boolean givesRest = to[to.length - 1].equals(">");
        if (wildcards(to).length > 0 || takesRest != givesRest || !isWhole(destination)) {
            throw new Problem("invalid subject");
        }
        List<Part> parts = new ArrayList<>();
        for (String token : to) {
            parts.add(
                    token.equals(">")
                            ? (all, random) -> String.join(".", Arrays.copyOfRange(all, from.length - 1, all.length))
                            : part(token, wildcards));
        }
        return new SubjectMapper(new Subject(source), destination, parts);
    }

    /** Whitespace is allowed only inside functions. */
    private static boolean isWhole(String destination) {
        return Subject.isValid(destination.replaceAll("\\{\\{[^}]*}}", "x"));
    }

    private static int[] wildcards(String[] tokens) {
        List<Integer> places = new ArrayList<>();
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].equals("*")) {
                places.add(i);
            }
        }
        return places.stream().mapToInt(Integer::intValue).toArray();
    }

    private static Part part(String token, int[] wildcards) throws Problem {
        Matcher dollar = DOLLAR.matcher(token);
        if (dollar.matches()) {
            return wildcard(place(dollar.group(1), wildcards, token));
        }
        Matcher call = CALL.matcher(token);
        if (!call.matches()) {
            return (tokens, random) -> token;
        }
        String name = call.group(1);
        String[] arguments = call.group(2).split(",", -1);
        // Each word of a function name may start in lower or upper case.
        String function = name.chars().noneMatch(c -> c >= 'a' && c <= 'z') ? "" : Text.toLowerCase(name);
        return switch (function) {
            case "wildcard" -> {
                expect(1, arguments, token);
                yield wildcard(place(arguments[0], wildcards, token));
            }
            case "partition" -> partition(arguments, wildcards, token);
            case "random" -> {
                if (arguments.length > 1) {
                    throw new Problem("not enough arguments passed to the function", token);
                }
                int bound = number(arguments[0], token);
                yield (tokens, random) -> Integer.toString(bound <= 0 ? 0 : random.applyAsInt(bound));
            }
            case "split" -> {
                expect(2, arguments, token);
                String separator = Pattern.quote(Text.strip(arguments[1]));
                yield changed(place(arguments[0], wildcards, token), taken -> split(taken, separator));
            }
            case "splitfromleft", "splitfromright", "slicefromleft", "slicefromright", "left", "right" -> {
                expect(2, arguments, token);
                int place = place(arguments[0], wildcards, token);
                int size = number(arguments[1], token);
                yield changed(place, taken -> size > 0 && size < taken.length() ? cut(function, taken, size) : taken);
            }
            default -> throw new Problem("unknown function", token);
        };
    }

    private static void expect(int count, String[] arguments, String token) throws Problem {
        if (arguments.length > count) {
            throw new Problem("too many arguments passed to the function", token);
        }
        if (arguments.length < count || Text.strip(arguments[0]).isEmpty()) {
            throw new Problem("not enough arguments passed to the function", token);
        }
    }

    private static Part wildcard(int place) {
        return (tokens, random) -> tokens[place];
    }

    private static Part changed(int place, UnaryOperator<String> change) {
        return (tokens, random) -> change.apply(tokens[place]);
    }

    private static Part partition(String[] arguments, int[] wildcards, String token) throws Problem {
        int partitions = number(arguments[0], token);
        List<Integer> places = new ArrayList<>();
        for (int i = 1; i < arguments.length && wildcards.length > 0; i++) {
            places.add(place(arguments[i], wildcards, token));
        }
        return (tokens, random) -> {
            StringBuilder key = new StringBuilder();
            places.forEach(place -> key.append(tokens[place]));
            long hash = fnv(places.isEmpty() ? String.join(".", tokens) : key.toString());
            return Long.toString(partitions <= 0 ? 0 : hash % partitions);
        };
    }

    /** FNV-1a with 32 bits. */
    private static long fnv(String text) {
        int hash = 0x811c9dc5;
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ each & 0xff) * 0x01000193;
        }
        return hash & 0xffffffffL;
    }

    private static int number(String argument, String token) throws Problem {
        try {
            return Text.parseInt(Text.strip(argument));
        } catch (NumberFormatException e) {
            throw new Problem("function argument is invalid or in the wrong format", token);
        }
    }

    /**
     * The token index of the source's wildcard with this number. Like nats-server, uses the first token for numbers
     * below 1.
     */
    private static int place(String argument, int[] wildcards, String token) throws Problem {
        int number = number(argument, token);
        if (wildcards.length == 0) {
            throw new Problem("wildcard index out of range", token);
        }
        if (number > wildcards.length) {
            throw new Problem("wildcard index out of range", token + ": [" + number + "]");
        }
        return number < 1 ? 0 : wildcards[number - 1];
    }

    private static String split(String token, String separator) {
        return String.join(
                ".",
                Arrays.stream(token.split(separator, -1))
                        .filter(part -> !part.isEmpty())
                        .toList());
    }

    private static String cut(String function, String token, int size) {
        int rest = token.length() - size;
        return switch (function) {
            case "splitfromleft" -> token.substring(0, size) + '.' + token.substring(size);
            case "splitfromright" -> token.substring(0, rest) + '.' + token.substring(rest);
            case "slicefromleft" -> slice(token, size, size);
            case "slicefromright" -> slice(token, token.length() % size == 0 ? size : token.length() % size, size);
            case "left" -> token.substring(0, size);
            default -> token.substring(rest);
        };
    }

    /** Splits a token into a piece of length {@code first}, followed by pieces of length {@code size}. */
    private static String slice(String token, int first, int size) {
        StringBuilder sliced = new StringBuilder(token.substring(0, first));
        for (int at = first; at < token.length(); at += size) {
            sliced.append('.').append(token, at, Math.min(token.length(), at + size));
        }
        return sliced.toString();
    }
}
