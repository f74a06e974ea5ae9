package io.tidemark.gateway.subject.latency;

import io.tidemark.gateway.json.Json;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.subject.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * The latency tracking of an exported service.
 *
 * @param percent the part of the requests that is sampled without a trace header that asks for it; 0 to 100
 * @param subject receives the metrics, in the exporting account
 */
public record LatencySettings(long percent, String subject) {
    public static final int ALL = 100;
    /** The name for a percentage of 0. */
    public static final String HEADERS = "headers";

    /** Throws {@link IllegalArgumentException} if a value is invalid. */
    public LatencySettings {
        if (percent < 0 || percent > ALL) {
            throw new IllegalArgumentException("latency sampling must be from 1 to 100 percent, or \"headers\"");
        }
        if (!Subject.isValid(subject) || Subject.hasWildcard(subject)) {
            throw new IllegalArgumentException("latency metrics need a valid subject without wildcards");
        }
    }

    /**
     * Throws {@link IllegalArgumentException} if the service can't be tracked.
     *
     * @param services the subjects of all services that the account exports
     */
    public void checkExport(boolean hasSeveralResponses, Stream<String> services) {
        if (hasSeveralResponses) {
            throw new IllegalArgumentException("latency tracking needs a service with a single response");
        }
        if (services.anyMatch(service -> Subject.isValid(service) && new Subject(service).matches(subject))) {
            throw new IllegalArgumentException("the subject of latency metrics must not be an exported service");
        }
    }

    /** Empty unless the request is sampled; otherwise the trace headers that decided it, if any did. */
    public Optional<Map<String, List<String>>> sample(Bytes headers, IntUnaryOperator random) {
        if (random.applyAsInt(ALL) < percent) {
            return Optional.of(Map.of());
        }
        return headers.isEmpty()
                ? Optional.empty()
                : Optional.of(TraceHeaders.ifSampled(headers)).filter(found -> !found.isEmpty());
    }

    /** Writes the fields of an account JWT's {@code service_latency}. */
    public void write(Json json) {
        (percent == 0 ? json.text("sampling", HEADERS) : json.number("sampling", percent)).text("results", subject);
    }
}
