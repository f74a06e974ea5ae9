package io.tidemark.gateway.access;

import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An account and the limits that its clients share. Immutable: an update replaces the whole record.
 *
 * @param name the public key if the account is defined by a JWT
 * @param store null if the account has no JetStream access, or if its JetStream limits come from the configuration
 */
public record Account(
        String name, ClientLimits limits, @Nullable StoreCaps store) {
    /**
     * The account's JetStream limits: either one set for all streams, or one set per replica count.
     *
     * @param tiers by replica count; empty if {@code all} applies
     */
    public record StoreCaps(AccountCaps all, Map<Integer, AccountCaps> tiers) {
        public StoreCaps {
            tiers = Map.copyOf(tiers);
        }
    }
}
