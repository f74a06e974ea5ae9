package io.tidemark.stream.state.header;

import io.tidemark.stream.model.Text;
import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code Nats-TTL}: a Go duration of at least one second, a number of seconds, or {@code never}. */
public final class MessageTtl {
    /** The message never expires, not even by the stream's {@code max_age}. */
    public static final long NEVER = -1;

    static final long INVALID = 0;

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");
    private static final Map<String, BigDecimal> SECONDS = Map.of(
            "ns", new BigDecimal("1e-9"),
            "us", new BigDecimal("1e-6"),
            "µs", new BigDecimal("1e-6"),
            "μs", new BigDecimal("1e-6"),
            "ms", new BigDecimal("1e-3"),
            "s", BigDecimal.ONE,
            "m", BigDecimal.valueOf(60),
            "h", BigDecimal.valueOf(3600));

    private MessageTtl() {}

    public static boolean isValid(String value) {
        return nanos(value) != INVALID;
    }

    /**
     * Returns the TTL in nanoseconds (rounded down to whole seconds, capped at {@code Long.MAX_VALUE}), {@link #NEVER}
     * or {@link #INVALID}.
     */
    public static long nanos(String value) {
        if (Text.toLowerCase(value).equals("never")) {
            return NEVER;
        }
        if (value.length() > 40) {
            return INVALID;
        }
        if (!value.isEmpty() && value.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return nanos(new BigDecimal(value));
        }
        Matcher matcher = PART.matcher(value);
        BigDecimal seconds = BigDecimal.ZERO;
        int end = value.startsWith("+") ? 1 : 0;
        while (end < value.length() && matcher.find(end) && matcher.start() == end) {
            BigDecimal unit = SECONDS.getOrDefault(matcher.group(2), BigDecimal.ZERO);
            seconds = seconds.add(new BigDecimal(matcher.group(1)).multiply(unit));
            end = matcher.end();
        }
        return end == value.length() ? nanos(seconds) : INVALID;
    }

    private static long nanos(BigDecimal seconds) {
        boolean isTooLarge = seconds.compareTo(BigDecimal.valueOf(Long.MAX_VALUE / SECOND_NANOS)) > 0;
        return isTooLarge ? Long.MAX_VALUE : seconds.longValue() * SECOND_NANOS;
    }

    /** The expiry time of a message stored at {@code timeNanos}. */
    public static long expiresAt(long timeNanos, long ttlNanos) {
        return ttlNanos > Long.MAX_VALUE - timeNanos ? Long.MAX_VALUE - 1 : timeNanos + ttlNanos;
    }
}
