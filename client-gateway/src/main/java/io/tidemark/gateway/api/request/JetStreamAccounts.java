package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Provides each account's JetStream access and limits. Implemented by the gateway's accounts. Thread-safe. */
public interface JetStreamAccounts {
    /** Returns null if JetStream isn't enabled for the account. */
    @Nullable
    AccountLimits limits(String account);

    /** Whether {@link #limits} is non-null. Called for every pull and direct get. */
    default boolean isEnabled(String account) {
        return limits(account) != null;
    }

    /** False until this node has the account's JWT. Until then it can't tell whether JetStream is enabled. */
    default boolean isKnown(String account) {
        return true;
    }

    boolean isSystem(String account);

    /** The limit on a stream's consumers that applies beside the stream's own; none unless positive. */
    default int maxConsumers(AccountLimits limits, StreamConfig stream) {
        return limits.maxConsumers();
    }

    /**
     * An account's limits: either one set for all its streams, or one set per replica count (a tier).
     *
     * @param caps as the account info shows them; -1 means unlimited
     * @param server the limits that configs are validated against
     * @param tiers by replica count; empty if {@code caps} applies
     * @param tier the replica count of the streams that these limits apply to; 0 for all streams
     */
    record AccountLimits(AccountCaps caps, ServerLimits server, Map<Integer, AccountCaps> tiers, int tier) {
        public AccountLimits(AccountCaps caps, ServerLimits server, Map<Integer, AccountCaps> tiers) {
            this(caps, server.with(account(caps)), Map.copyOf(tiers), 0);
        }

        /** No limits. {@code clusterName} is empty on a standalone server. */
        public static AccountLimits unlimited(String clusterName) {
            ServerLimits server = new ServerLimits(0, 0, 0, clusterName, ServerLimits.AccountLimits.NONE);
            return new AccountLimits(AccountCaps.UNLIMITED, server, Map.of());
        }

        private static ServerLimits.AccountLimits account(AccountCaps caps) {
            return new ServerLimits.AccountLimits(
                    (int) Math.max(0, caps.maxAckPending()),
                    caps.maxBytesRequired(),
                    Math.max(0, caps.storageMaxStreamBytes()),
                    Math.max(0, caps.memoryMaxStreamBytes()));
        }

        /**
         * Returns the limits for a stream with this many replicas (0 means 1); null if the account has no such tier.
         */
        public @Nullable AccountLimits of(int replicas) {
            if (tiers.isEmpty()) {
                return this;
            }
            int of = Math.max(1, replicas);
            AccountCaps caps = tiers.get(of);
            return caps == null ? null : new AccountLimits(caps, server.with(account(caps)), Map.of(), of);
        }

        /** The factor by which a stream's size counts toward these limits; 0 if they don't apply to the stream. */
        public int weight(int replicas) {
            return tier == 0 ? replicas : tier == replicas ? 1 : 0;
        }

        public int maxStreams() {
            return (int) caps.maxStreams();
        }

        public int maxConsumers() {
            return (int) caps.maxConsumers();
        }
    }
}
