package io.tidemark.gateway.wire;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The {@code compression} setting of one side of a leaf node connection.
 *
 * @param autoThreshold the round-trip time above which {@link Mode#S2_AUTO} compresses
 */
public record LeafCompression(Mode mode, Duration autoThreshold) {
    public static final LeafCompression OFF = new LeafCompression(Mode.OFF, Duration.ofMillis(10));

    /** This node compresses at one level. The other levels are requests to a nats-server in mode {@code accept}. */
    public enum Mode {
        OFF,
        ACCEPT,
        S2_AUTO,
        S2_UNCOMPRESSED,
        S2_FAST,
        S2_BETTER,
        S2_BEST;

        /** The name in INFO and in the configuration. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Mode> of(String text) {
            return Arrays.stream(values())
                    .filter(mode -> mode.text().equals(text))
                    .findFirst();
        }
    }

    /** The setting for a connection whose other side has announced this mode. */
    public LeafCompression agreedWith(Mode other) {
        if (other == Mode.OFF || other == Mode.ACCEPT && mode == Mode.ACCEPT) {
            return OFF;
        }
        return mode == Mode.ACCEPT
                ? new LeafCompression(other == Mode.S2_AUTO ? Mode.S2_FAST : other, autoThreshold)
                : this;
    }

    /** Whether this side asks for an S2 stream. */
    public boolean isOn() {
        return mode != Mode.OFF && mode != Mode.ACCEPT;
    }

    /** Whether the frames of an S2 stream are compressed at this round-trip time. */
    public boolean compressesAt(long rttNanos) {
        return mode == Mode.S2_AUTO ? rttNanos > autoThreshold.toNanos() : mode != Mode.S2_UNCOMPRESSED;
    }
}
