package io.tidemark.gateway.access;

import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An account: what its clients may use together. Replaced as a whole.
 *
 * @param name for an account of a JWT its public key
 * @param store null where the account has no streams, or the configuration says what they may hold
 */
public record Account(
        String name, ClientLimits limits, @Nullable StoreCaps store) {
    /**
     * What its streams may hold: all together, or those of each number of replicas.
     *
     * @param tiers by replicas; empty where {@code all} holds
     */
    public record StoreCaps(AccountCaps all, Map<Integer, AccountCaps> tiers) {
        public StoreCaps {
            tiers = Map.copyOf(tiers);
        }
    }
}
