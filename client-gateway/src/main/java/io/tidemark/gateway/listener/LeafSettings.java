package io.tidemark.gateway.listener;

import io.tidemark.gateway.wire.LeafCompression;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of leaf node connections.
 *
 * @param minVersion the oldest server version that may connect; empty for any
 * @param isolatesInterest whether a leaf node is told nothing of other leaf nodes' subscriptions
 * @param advertises whether leaf nodes are told this node's address
 * @param compression applies to incoming connections
 */
public record LeafSettings(
        String minVersion, boolean isolatesInterest, boolean advertises, LeafCompression compression, Timing timing) {
    public static final LeafSettings DEFAULT = new LeafSettings("", false);

    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})([-+].*)?");

    /** The defaults for all other settings. */
    public LeafSettings(String minVersion, boolean isolatesInterest) {
        this(minVersion, isolatesInterest, true, LeafCompression.OFF, Timing.DEFAULT);
    }

    /** Intervals and timeouts. If a value is null, that of clients applies. */
    public record Timing(
            Duration reconnect,
            Duration dialTimeout,
            @Nullable Duration authTimeout,
            @Nullable Duration writeDeadline,
            @Nullable Duration pingInterval,
            @Nullable Integer maxPingsOut) {
        public static final Timing DEFAULT =
                new Timing(Duration.ofSeconds(1), Duration.ofSeconds(5), null, null, null, null);
    }

    /** Returns a copy that isolates interest. */
    public LeafSettings isolated() {
        return new LeafSettings(minVersion, true, advertises, compression, timing);
    }

    /** Whether a server of this version may connect. A malformed version is older than all others. */
    public boolean admits(String version) {
        return Arrays.compare(components(version), components(minVersion)) >= 0;
    }

    private static int[] components(String version) {
        Matcher parts = VERSION.matcher(version);
        return parts.matches()
                ? IntStream.of(1, 2, 3)
                        .map(i -> Integer.parseInt(parts.group(i)))
                        .toArray()
                : new int[0];
    }
}
