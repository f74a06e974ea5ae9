package io.tidemark.gateway.route;

import java.time.Duration;
import java.time.Instant;

/**
 * The message traffic between this node and another since their link came up.
 *
 * @param rttNanos 0 if unknown
 * @param pendingBytes the bytes queued for sending
 */
public record RouteTraffic(
        Instant start,
        Duration idle,
        long rttNanos,
        long pendingBytes,
        Amount sent,
        Amount received,
        int subscriptions) {
    /** Messages, and the bytes of their headers and payloads. */
    public record Amount(long messages, long bytes) {
        static final Amount NONE = new Amount(0, 0);

        Amount plus(Amount more) {
            return new Amount(messages + more.messages, bytes + more.bytes);
        }
    }

    /**
     * The traffic of all links since the node started.
     *
     * @param refused messages that a link rejected because it was full or closing
     */
    public record Totals(Amount sent, Amount received, long refused) {
        public static final Totals NONE = new Totals(Amount.NONE, Amount.NONE, 0);
    }
}
