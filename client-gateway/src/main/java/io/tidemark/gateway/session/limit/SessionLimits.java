package io.tidemark.gateway.session.limit;

import java.time.Duration;

/**
 * The limits and timeouts of connections.
 *
 * @param maxPayload -1 for unlimited
 * @param maxSubscriptions per connection, 0 for unlimited
 * @param maxSubjectTokens per subscription subject, 0 for unlimited
 * @param maxPingsOut the number of unanswered PINGs after which a connection is stale
 */
public record SessionLimits(
        int maxControlLine,
        long maxPayload,
        long maxPendingBytes,
        int maxConnections,
        int maxSubscriptions,
        int maxSubjectTokens,
        int maxPingsOut,
        Times times) {
    public static final SessionLimits DEFAULT = new SessionLimits(
            4096,
            1 << 20,
            64L << 20,
            65536,
            0,
            0,
            2,
            new Times(Duration.ofMinutes(2), Duration.ofSeconds(10), Duration.ofSeconds(2)));

    /** Intervals and timeouts. */
    public record Times(Duration pingInterval, Duration writeDeadline, Duration authTimeout) {}
}
