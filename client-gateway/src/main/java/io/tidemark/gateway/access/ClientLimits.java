package io.tidemark.gateway.access;

/**
 * An account's limits on its clients; -1 means unlimited.
 *
 * @param maxConnections client connections, across all nodes
 * @param maxLeafs leaf node connections, across all nodes
 * @param maxSubscriptions per connection
 * @param maxPayload bytes per message
 */
public record ClientLimits(long maxConnections, long maxLeafs, long maxSubscriptions, long maxPayload) {
    public static final ClientLimits NONE = new ClientLimits(-1, -1, -1, -1);

    /** The lower limit; negative ones mean unlimited. */
    public static long least(long one, long other) {
        return one < 0 ? other : other < 0 ? one : Math.min(one, other);
    }
}
