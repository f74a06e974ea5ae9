package io.tidemark.bench.sizes;

import java.util.Locale;
import java.util.Optional;

/**
 * The cost of one run. The server's resource usage is known only if this program started the server.
 *
 * @param seconds the duration of the measured work, without preloading
 * @param cpuSeconds the server's CPU time during that work
 * @param residentBytes the server's resident memory afterwards
 * @param diskBytes the size of its data afterwards, per published message
 */
record Figures(double seconds, Optional<Double> cpuSeconds, Optional<Long> residentBytes, Optional<Long> diskBytes) {
    String text() {
        return String.format(
                Locale.ROOT,
                "%9.1f ms %9s %9s %12s",
                seconds * 1000,
                cpuSeconds
                        .map(used -> String.format(Locale.ROOT, "%.2f s", used))
                        .orElse("-"),
                residentBytes.map(bytes -> (bytes >> 20) + " MB").orElse("-"),
                diskBytes.map(bytes -> bytes + " B").orElse("-"));
    }

    /** The ratio of each value to that at the smaller size. */
    String ratioTo(Figures small) {
        return String.format(
                Locale.ROOT,
                "%12.1f %9s %9s %12s",
                seconds / small.seconds,
                ratio(cpuSeconds, small.cpuSeconds),
                ratio(residentBytes, small.residentBytes),
                ratio(diskBytes, small.diskBytes));
    }

    private static String ratio(Optional<? extends Number> large, Optional<? extends Number> small) {
        return large.isEmpty() || small.isEmpty() || small.get().doubleValue() == 0
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%.1f",
                        large.get().doubleValue() / small.get().doubleValue());
    }
}
