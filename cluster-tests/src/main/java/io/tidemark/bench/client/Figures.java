package io.tidemark.bench.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The results of a run: values whose names end in their unit, in table order. */
public final class Figures {
    private static final double NANOS_PER_MILLI = 1e6;

    private final Map<String, Double> values = new LinkedHashMap<>();

    public Figures put(String name, double value) {
        values.put(name, value);
        return this;
    }

    /** A histogram for latencies in nanoseconds, precise to 1 %. */
    public static Histogram newHistogram() {
        return new Histogram(2);
    }

    public static long percentile(Histogram latencies, int percent) {
        if (latencies.getTotalCount() == 0) {
            throw new IllegalStateException("nothing was recorded");
        }
        return latencies.getValueAtPercentile(percent);
    }

    /** Adds the median and the 99th percentile, in milliseconds. */
    public Figures put(Histogram latencies) {
        return put("p50 ms", percentile(latencies, 50) / NANOS_PER_MILLI)
                .put("p99 ms", percentile(latencies, 99) / NANOS_PER_MILLI);
    }

    public Map<String, Double> values() {
        return Collections.unmodifiableMap(values);
    }
}
