package io.tidemark.gateway.subject.latency;

import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the sampling decision from the headers of Jaeger, Zipkin and W3C Trace Context. Pure functions. */
final class TraceHeaders {
    private static final String ZIPKIN = "X-B3-(Sampled|Traceid|Spanid|Parentspanid)";
    private static final String ODD_DIGIT = "[13579bdfBDF]";

    /** The first format that has a decision counts. */
    private static final List<Format> FORMATS = List.of(
            Format.of("Uber-Trace-Id", ".*", "([^:]*:){3}[^:]?" + ODD_DIGIT, "Uber-Trace-Id|Uberctx-.*"),
            Format.of("X-B3-Sampled", "[01]", "1", ZIPKIN),
            Format.of("X-B3-Traceid", ".*", ".*", ZIPKIN),
            Format.of("B3", ".*", "(?!0$|([^-]*-){2}0(-|$)).*", "B3"),
            Format.of("Traceparent", ".*", "([^-]*-){3}[0-7]" + ODD_DIGIT, "Traceparent|Tracestate"));

    /**
     * @param decided the values of the header that are a decision
     * @param sampled those of them that ask for sampling
     * @param copied the names of the headers that go into the metric
     */
    private record Format(String header, Pattern decided, Pattern sampled, Pattern copied) {
        static Format of(String header, String decided, String sampled, String copied) {
            return new Format(header, Pattern.compile(decided), Pattern.compile(sampled), Pattern.compile(copied));
        }
    }

    private TraceHeaders() {}

    /** The headers of the request's trace; empty unless they ask for sampling. */
    static Map<String, List<String>> ifSampled(Bytes block) {
        Map<String, List<String>> headers = new TreeMap<>();
        NatsHeaders.all(block)
                .forEach((name, values) -> headers.computeIfAbsent(canonical(name), first -> new ArrayList<>())
                        .addAll(values.stream().map(String::strip).toList()));
        for (Format format : FORMATS) {
            List<String> values = headers.get(format.header);
            if (values != null && format.decided.matcher(values.get(0)).matches()) {
                headers.keySet().removeIf(format.copied.asMatchPredicate().negate());
                return format.sampled.matcher(values.get(0)).matches() ? headers : Map.of();
            }
        }
        return Map.of();
    }

    /** The name as in HTTP: each word begins with its only capital letter. */
    private static String canonical(String name) {
        char[] letters = name.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            letters[i] = i == 0 || letters[i - 1] == '-'
                    ? Character.toUpperCase(letters[i])
                    : Character.toLowerCase(letters[i]);
        }
        return new String(letters);
    }
}
