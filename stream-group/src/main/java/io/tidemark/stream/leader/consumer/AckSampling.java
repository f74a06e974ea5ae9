package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import java.util.SplittableRandom;

/** Decides which acks are published as metrics: {@code sample_freq} percent of them. */
final class AckSampling {
    private static final int PERCENT = 100;

    private String frequency = "";
    private int percent;

    boolean takes(ConsumerConfig config, SplittableRandom random) {
        if (!frequency.equals(config.sampleFrequency())) {
            frequency = config.sampleFrequency();
            percent = frequency.isEmpty() ? 0 : percentOf(frequency.replaceFirst("%$", ""));
        }
        return percent > 0
                && config.ackPolicy() == AckPolicy.EXPLICIT
                && (percent >= PERCENT || random.nextInt(PERCENT) < percent);
    }

    /** The config may hold an integer of any length. */
    private static int percentOf(String number) {
        return (int) Math.min(PERCENT, Double.parseDouble(number));
    }
}
