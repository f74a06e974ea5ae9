package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.stream.model.config.ServerLimits;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What accounts may do with JetStream; the gateway's accounts implement it. Any thread. */
public interface JetStreamAccounts {
    /** Null where JetStream isn't enabled for the account. */
    @Nullable
    AccountLimits limits(String account);

    /** As {@link #limits} says, for each pull and direct get. */
    default boolean isEnabled(String account) {
        return limits(account) != null;
    }

    /** False while this node hasn't got the account's JWT: then it can't tell whether JetStream is enabled. */
    default boolean isKnown(String account) {
        return true;
    }

    boolean isSystem(String account);

    /**
     * An account's limits: for all its streams together, or one set for those of each number of replicas, a tier.
     *
     * @param caps as the account's info shows them; -1 means unlimited
     * @param server what configs are checked against
     * @param tiers by replicas; empty where {@code caps} hold
     * @param tier the replicas of the streams that these limits are for; 0: of all
     */
    record AccountLimits(AccountCaps caps, ServerLimits server, Map<Integer, AccountCaps> tiers, int tier) {
        public AccountLimits(AccountCaps caps, ServerLimits server, Map<Integer, AccountCaps> tiers) {
            this(caps, server.with(account(caps)), Map.copyOf(tiers), 0);
        }

        /** No limits, on a server with that cluster; the name is empty where there is none. */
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

        /** What holds for a stream with so many replicas, where 0 means one; null where the account may have none of these. */
        public @Nullable AccountLimits of(int replicas) {
            if (tiers.isEmpty()) {
                return this;
            }
            int of = Math.max(1, replicas);
            AccountCaps caps = tiers.get(of);
            return caps == null ? null : new AccountLimits(caps, server.with(account(caps)), Map.of(), of);
        }

        /** How often what each replica of a stream holds counts; 0 where these limits aren't for that stream. */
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
