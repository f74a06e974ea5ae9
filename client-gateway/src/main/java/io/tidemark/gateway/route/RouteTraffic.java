package io.tidemark.gateway.route;

import java.time.Duration;
import java.time.Instant;

/**
 * What has gone between this node's and another node's subscribers since their link came up.
 *
 * @param rttNanos 0 where unknown
 * @param pendingBytes what waits to be sent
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
     * What all links have carried since the node's start.
     *
     * @param refused messages that a link didn't take, because it was full or closing
     */
    public record Totals(Amount sent, Amount received, long refused) {
        public static final Totals NONE = new Totals(Amount.NONE, Amount.NONE, 0);
    }
}
