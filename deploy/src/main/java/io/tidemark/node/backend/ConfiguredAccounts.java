package io.tidemark.node.backend;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.Account.StoreCaps;
import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The configured accounts and their JetStream limits. Any thread. */
public final class ConfiguredAccounts implements JetStreamAccounts {
    private final ServerLimits server;
    private final Function<String, Optional<Account>> signed;
    private volatile NodeConfig.Authorization authorization;
    private volatile Map<String, AccountLimits> limits;
    private volatile int defaultMaxConsumers;

    /** {@code signed} looks up accounts that aren't in the configuration. */
    ConfiguredAccounts(NodeConfig config, ServerLimits server, Function<String, Optional<Account>> signed) {
        this.server = server;
        this.signed = signed;
        this.authorization = config.authorization();
        this.defaultMaxConsumers = config.jetStream().defaultMaxConsumers();
        this.limits = limits(authorization);
    }

    /** Replaces the accounts on reload. */
    void update(NodeConfig changed) {
        limits = limits(changed.authorization());
        authorization = changed.authorization();
        defaultMaxConsumers = changed.jetStream().defaultMaxConsumers();
    }

    private Map<String, AccountLimits> limits(NodeConfig.Authorization from) {
        Map<String, AccountLimits> byName = new HashMap<>();
        for (NodeConfig.Account account : from.jetStreamAccounts()) {
            byName.put(account.name(), new AccountLimits(account.limits(), server, Map.of()));
        }
        return byName;
    }

    @Override
    public @Nullable AccountLimits limits(String account) {
        AccountLimits configured = limits.get(account);
        if (configured != null) {
            return configured;
        }
        StoreCaps caps = signed.apply(account).map(Account::store).orElse(null);
        return caps == null ? null : new AccountLimits(caps.all(), server, caps.tiers());
    }

    @Override
    public boolean isEnabled(String account) {
        return limits.containsKey(account)
                || signed.apply(account).map(Account::store).isPresent();
    }

    @Override
    public boolean isKnown(String account) {
        return signed.apply(account).isPresent();
    }

    @Override
    public boolean isSystem(String account) {
        return account.equals(authorization.systemAccount());
    }

    @Override
    public int maxConsumers(AccountLimits account, StreamConfig stream) {
        boolean isLimited = account.maxConsumers() > 0 || stream.limits().maxConsumers() > 0;
        return isLimited || defaultMaxConsumers <= 0 ? account.maxConsumers() : defaultMaxConsumers;
    }
}
