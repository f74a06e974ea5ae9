package io.tidemark.gateway.access;

/**
 * What an account's clients may use; -1 means unlimited.
 *
 * @param maxConnections of clients, to all nodes
 * @param maxLeafs leaf node connections, to all nodes
 * @param maxSubscriptions of each connection
 * @param maxPayload bytes of a message
 */
public record ClientLimits(long maxConnections, long maxLeafs, long maxSubscriptions, long maxPayload) {
    public static final ClientLimits NONE = new ClientLimits(-1, -1, -1, -1);

    /** The lower limit; negative ones mean unlimited. */
    public static long least(long one, long other) {
        return one < 0 ? other : other < 0 ? one : Math.min(one, other);
    }
}
