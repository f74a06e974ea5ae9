package io.tidemark.stream.model.config;

/**
 * The server and account limits that configs are validated against. 0 means no limit.
 *
 * @param maxAckPending the server's {@code max_ack_pending}
 * @param maxRequestBatch the server's {@code max_request_batch}
 * @param duplicateWindowNanos the server's {@code duplicate_window}
 * @param clusterName empty on a server without a cluster
 * @param account the account's limits
 */
public record ServerLimits(
        int maxAckPending, int maxRequestBatch, long duplicateWindowNanos, String clusterName, AccountLimits account) {
    /** A server without limits and without a cluster. */
    public static final ServerLimits NONE = new ServerLimits(0, 0, 0, "", AccountLimits.NONE);

    /** A copy with another account's limits. */
    public ServerLimits with(AccountLimits other) {
        return new ServerLimits(maxAckPending, maxRequestBatch, duplicateWindowNanos, clusterName, other);
    }

    public boolean isClustered() {
        return !clusterName.isEmpty();
    }

    /** The smaller of the server's and the account's {@code max_ack_pending}; 0 if neither is set. */
    int effectiveMaxAckPending() {
        int mine = Math.max(maxAckPending, 0);
        int accounts = Math.max(account.maxAckPending(), 0);
        return mine == 0 ? accounts : accounts == 0 ? mine : Math.min(mine, accounts);
    }

    /**
     * An account's limits on configs. 0 or less means no limit.
     *
     * @param maxBytesRequired whether each stream must set {@code max_bytes}
     */
    public record AccountLimits(
            int maxAckPending, boolean maxBytesRequired, long maxFileStreamBytes, long maxMemoryStreamBytes) {
        public static final AccountLimits NONE = new AccountLimits(0, false, 0, 0);
    }
}
