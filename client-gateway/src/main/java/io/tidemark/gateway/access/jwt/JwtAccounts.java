package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.AccountImports;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads operator-signed accounts through a resolver and links their imports to exports. An account is cached until
 * {@link #changed} is called for it. Thread-safe.
 */
public final class JwtAccounts {
    private static final Logger LOG = LoggerFactory.getLogger(JwtAccounts.class);
    private static final int MAX_RETRY_SECONDS = 120;

    private final TrustedOperators operators;
    private final JwtResolver tokens;
    private volatile @Nullable JwtAccount bootstrap;
    private volatile BiConsumer<String, AccountImports> sharing = (account, imports) -> {};
    private final Map<String, JwtAccount> known = new ConcurrentHashMap<>();
    /** Accounts that have a newer JWT. Until it is loaded, their connected clients keep the old limits. */
    private final Map<String, Object> outdated = new ConcurrentHashMap<>();
    /** By exporting account: the accounts that import from it. */
    private final Map<String, Set<String>> importing = new ConcurrentHashMap<>();

    /** Accounts that are loaded even if none of their clients ever connects to this node. */
    private final Set<String> needed = ConcurrentHashMap.newKeySet();

    private final LongSupplier epochSeconds;
    // Guarded by this.
    /** By account: the next time at which an activation token of its imports becomes valid or expires. */
    private final Map<String, Long> changes = new HashMap<>();

    private long nextShare = Long.MAX_VALUE;

    public JwtAccounts(TrustedOperators operators, JwtResolver tokens, LongSupplier epochSeconds) {
        this.operators = operators;
        this.tokens = tokens;
        this.epochSeconds = epochSeconds;
    }

    /**
     * Admits users signed by the system account's own key until that account's JWT is pushed. Otherwise no client could
     * connect to push it.
     */
    public void bootstrapWith(String systemAccount) {
        String token = Jwt.sign(
                SigningKey.of(Nkeys.Kind.OPERATOR),
                0,
                claims -> claims.text("sub", systemAccount)
                        .object(
                                "nats",
                                nats -> nats.text("type", "account")
                                        .object(
                                                "limits",
                                                limits -> List.of("conn", "subs", "payload")
                                                        .forEach(name -> limits.number(name, -1)))));
        bootstrap = new JwtAccount(Jwt.parse(token), token, false);
    }

    /** Returns empty if the resolver has no JWT for the key, or no trusted operator signed it. */
    CompletableFuture<Optional<JwtAccount>> find(String key) {
        JwtAccount present = known.get(key);
        Object change = outdated.get(key);
        if (present != null && change == null) {
            return CompletableFuture.completedFuture(Optional.of(present));
        }
        if (!Nkeys.isPublic(Nkeys.Kind.ACCOUNT, key)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return tokens.find(key).thenApply(token -> {
            Optional<JwtAccount> found = token.isPresent()
                    ? read(key, token.get())
                    : Optional.ofNullable(bootstrap)
                            .filter(account -> account.account().name().equals(key));
            JwtAccount before = found.isPresent() ? known.put(key, found.get()) : known.remove(key);
            if (change != null) {
                outdated.remove(key, change);
            }
            found.ifPresent(this::findExporting);
            if (importing.containsKey(key) || hasImports(before) || hasImports(found.orElse(null))) {
                share(key);
            }
            return found;
        });
    }

    /** True if the account has imports or subject mappings. */
    private static boolean hasImports(@Nullable JwtAccount account) {
        return account != null
                && !(account.nats().objects("imports").isEmpty()
                        && account.nats().object("mappings").isEmpty());
    }

    private Optional<JwtAccount> read(String key, String token) {
        return verified(token)
                .filter(jwt -> jwt.subject().equals(key))
                .map(jwt -> new JwtAccount(
                        jwt, token.strip(), operators.strictSigners().contains(jwt.issuer())));
    }

    /**
     * Sets the callback that receives an account's imports whenever they may have changed. Must be called before any
     * client connects.
     */
    public void onImportsChanged(BiConsumer<String, AccountImports> imports) {
        sharing = imports;
    }

    /** Loads the accounts that this one imports from. An import takes effect once its exporting account is loaded. */
    private void findExporting(JwtAccount account) {
        for (JsonObject wanted : account.nats().objects("imports")) {
            String exporter = wanted.text("account");
            importing
                    .computeIfAbsent(exporter, missing -> ConcurrentHashMap.newKeySet())
                    .add(account.account().name());
            need(exporter);
        }
    }

    /** Recomputes the imports of the account and of every account that imports from it. */
    private synchronized void share(String changed) {
        long now = epochSeconds.getAsLong();
        join(changed, now);
        importing.getOrDefault(changed, Set.of()).forEach(account -> join(account, now));
        awaitChange(now);
    }

    /** Recomputes the imports of the accounts for which an activation token has become valid or expired. */
    private synchronized void shareAgain() {
        nextShare = Long.MAX_VALUE;
        long now = epochSeconds.getAsLong();
        List<String> due = changes.entrySet().stream()
                .filter(change -> change.getValue() <= now)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(account -> join(account, now));
        awaitChange(now);
    }

    private void join(String account, long now) {
        JwtImports joined = new JwtImports(known, now);
        sharing.accept(account, joined.imports(account));
        if (joined.nextChange() == Long.MAX_VALUE) {
            changes.remove(account);
        } else {
            changes.put(account, joined.nextChange());
        }
    }

    private void awaitChange(long now) {
        long next = changes.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
        if (next < nextShare) {
            nextShare = next;
            CompletableFuture.delayedExecutor(next - now, TimeUnit.SECONDS).execute(this::shareAgain);
        }
    }

    public TrustedOperators operators() {
        return operators;
    }

    /** Returns empty, and logs the reason, if {@link TrustedOperators#account} refuses the JWT. */
    public Optional<Jwt> verified(String token) {
        try {
            return Optional.of(operators.account(token));
        } catch (RefusedException refused) {
            LOG.warn("an account's JWT isn't used: {}", refused.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Loads the account unless it is already loaded. Its imports and limits apply on every node, wherever its clients
     * connect.
     */
    public void need(String key) {
        if (!known.containsKey(key) && needed.add(key)) {
            load(key, 1);
        }
    }

    private void load(String key, int retrySeconds) {
        find(key).exceptionally(failure -> {
            LOG.warn(
                    "account can't be looked up account={} retry_seconds={}: {}",
                    key,
                    retrySeconds,
                    failure.toString());
            CompletableFuture.delayedExecutor(retrySeconds, TimeUnit.SECONDS)
                    .execute(() -> load(key, Math.min(MAX_RETRY_SECONDS, retrySeconds * 2)));
            return Optional.empty();
        });
    }

    /** Returns the account if it is loaded; empty otherwise, including while a lookup is in flight. */
    public Optional<Account> known(String key) {
        need(key);
        return Optional.ofNullable(known.get(key)).map(JwtAccount::account);
    }

    /** The public keys of the loaded accounts. */
    public Set<String> keys() {
        return Collections.unmodifiableSet(known.keySet());
    }

    /** Returns empty if the account isn't loaded. */
    public Optional<AccountOutline> outline(String key) {
        return Optional.ofNullable(known.get(key)).map(new JwtImports(known, epochSeconds.getAsLong())::outline);
    }

    /** Fetches the JWTs of all loaded accounts again, and calls {@code changed} for each account whose JWT differs. */
    public void refresh(Consumer<String> changed) {
        known.forEach((key, account) -> tokens.find(key).whenComplete((token, failure) -> {
            if (failure != null || token.isEmpty()) {
                LOG.warn("account {} keeps its permissions: its JWT can't be fetched again", key, failure);
            } else if (!token.get().equals(account.token())) {
                changed(key);
                changed.accept(key);
            }
        }));
    }

    /** Reloads the account, if it is in use, because its JWT has changed. */
    public void changed(String key) {
        if (known.containsKey(key) || needed.contains(key)) {
            outdated.put(key, new Object());
            find(key);
        }
    }
}
