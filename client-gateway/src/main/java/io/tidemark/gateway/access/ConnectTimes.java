package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;

/**
 * The times of day at which a user may be connected.
 *
 * @param ranges each from {@code start} to {@code end}, spanning midnight if {@code end} is earlier; empty for any time
 */
public record ConnectTimes(List<Range> ranges, ZoneId zone) {
    /** The result of {@code until} if there is no time limit. */
    static final long ALWAYS = 0;

    /** A daily time window. */
    record Range(LocalTime start, LocalTime end) {}

    /** Reads the times from a user JWT. Throws {@link DateTimeException} if they are malformed. */
    public static ConnectTimes of(JsonObject permissions) {
        String zone = permissions.text("times_location");
        return new ConnectTimes(
                permissions.objects("times").stream()
                        .map(range ->
                                new Range(LocalTime.parse(range.text("start")), LocalTime.parse(range.text("end"))))
                        .toList(),
                zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone));
    }

    /**
     * Returns when a client that connects now must be disconnected, in seconds since the epoch; empty if connecting
     * isn't allowed now.
     */
    public OptionalLong until(long epochSeconds) {
        if (ranges.isEmpty()) {
            return OptionalLong.of(ALWAYS);
        }
        LocalDateTime now = LocalDateTime.ofInstant(Instant.ofEpochSecond(epochSeconds), zone);
        return ranges.stream()
                .filter(range -> contains(range, now.toLocalTime()))
                .mapToLong(range -> next(range.end(), now))
                .max();
    }

    private static boolean contains(Range range, LocalTime now) {
        boolean begun = now.isAfter(range.start());
        boolean goesOn = now.isBefore(range.end());
        return range.start().isAfter(range.end()) ? begun || goesOn : begun && goesOn;
    }

    private long next(LocalTime end, LocalDateTime now) {
        LocalDateTime today = now.with(end);
        return (today.isAfter(now) ? today : today.plusDays(1)).atZone(zone).toEpochSecond();
    }
}
