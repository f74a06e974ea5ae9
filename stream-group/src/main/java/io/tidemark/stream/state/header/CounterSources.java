package io.tidemark.stream.state.header;

import io.tidemark.stream.model.message.SourceHeader;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Each source's contribution to a counter, by stream and subject: {@code {"EU":{"hits":"12"}}}. Every message of the
 * counter carries this value in a header. Names are kept in JSON-quoted form.
 */
public final class CounterSources {
    public static final String HEADER = "Nats-Counter-Sources";

    /** Matches a JSON name followed by either the start of a stream's object or a subject's total. */
    private static final Pattern MEMBER = Pattern.compile("[{,](\"(?:[^\"\\\\]++|\\\\.)*+\"):(?:(?=\\{)|\"(-?\\d+)\")");

    private final Map<String, Map<String, BigInteger>> sums = new TreeMap<>();

    public CounterSources(String header) {
        Map<String, BigInteger> subjects = new TreeMap<>();
        Matcher member = MEMBER.matcher(header);
        while (member.find()) {
            if (member.group(2) == null) {
                subjects = sums.computeIfAbsent(member.group(1), stream -> new TreeMap<>());
            } else {
                subjects.put(member.group(1), new BigInteger(member.group(2)));
            }
        }
    }

    /** Returns the previous total of the source's subject; null if none is known. */
    public @Nullable BigInteger put(SourceHeader origin, BigInteger sum) {
        return sums.computeIfAbsent(quoted(origin.stream()), stream -> new TreeMap<>())
                .put(quoted(origin.subject()), sum);
    }

    public String header() {
        return object(sums, subjects -> object(subjects, sum -> "\"" + sum + "\""));
    }

    private static <V> String object(Map<String, V> members, Function<V, String> json) {
        return members.entrySet().stream()
                .map(member -> member.getKey() + ":" + json.apply(member.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** Escapes as Go does, so that the names in a nats-server backup match. */
    private static String quoted(String name) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ' || c == '<' || c == '>' || c == '&') {
                json.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                json.append(c);
            }
        }
        return json.append('"').toString();
    }
}
