package io.tidemark.gateway.listener;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The settings of a listener for leaf nodes.
 *
 * @param minVersion the oldest server version that may connect; empty for any
 * @param isolatesInterest whether a leaf node is told nothing of other leaf nodes' subscriptions
 */
public record LeafSettings(String minVersion, boolean isolatesInterest) {
    public static final LeafSettings DEFAULT = new LeafSettings("", false);

    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})([-+].*)?");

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
