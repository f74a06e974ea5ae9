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
 * The accounts that an operator has signed, as a resolver finds their JWTs. What was found is kept until {@link #changed}. Any
 * thread.
 */
public final class JwtAccounts {
    private static final Logger LOG = LoggerFactory.getLogger(JwtAccounts.class);
    private static final int MAX_RETRY_SECONDS = 120;

    private final TrustedOperators operators;
    private final JwtResolver tokens;
    private volatile @Nullable JwtAccount bootstrap;
    private volatile BiConsumer<String, AccountImports> sharing = (account, imports) -> {};
    private final Map<String, JwtAccount> known = new ConcurrentHashMap<>();
    /** Accounts with a newer token: until that is read, their connected clients keep the old one's limits. */
    private final Map<String, Object> outdated = new ConcurrentHashMap<>();
    /** By account: those that import from it. */
    private final Map<String, Set<String>> importing = new ConcurrentHashMap<>();

    /** Accounts that are read although no client of theirs may ever come to this node. */
    private final Set<String> needed = ConcurrentHashMap.newKeySet();

    private final LongSupplier epochSeconds;
    // Guarded by this.
    /** By account: when one of the activations that let it import begins or ends. */
    private final Map<String, Long> changes = new HashMap<>();

    private long nextShare = Long.MAX_VALUE;

    public JwtAccounts(TrustedOperators operators, JwtResolver tokens, LongSupplier epochSeconds) {
        this.operators = operators;
        this.tokens = tokens;
        this.epochSeconds = epochSeconds;
    }

    /** Until the system account's JWT is pushed, users that its own key has signed come in: somebody has to push it. */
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

    /** Empty where nobody has such a token, or no operator of ours signed it. */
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

    /** Whether its clients' messages go elsewhere, or come from there. */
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

    /** {@code ways} hears of an account's ways to others whenever they may have changed. Before anybody comes in. */
    public void onSharing(BiConsumer<String, AccountImports> imports) {
        sharing = imports;
    }

    /** Its imports are there once the accounts that they come from are known. */
    private void findExporting(JwtAccount account) {
        for (JsonObject wanted : account.nats().objects("imports")) {
            String exporter = wanted.text("account");
            importing
                    .computeIfAbsent(exporter, missing -> ConcurrentHashMap.newKeySet())
                    .add(account.account().name());
            need(exporter);
        }
    }

    /** Joins the account anew with those that it imports from, and with those that import from it. */
    private synchronized void share(String changed) {
        long now = epochSeconds.getAsLong();
        join(changed, now);
        importing.getOrDefault(changed, Set.of()).forEach(account -> join(account, now));
        awaitChange(now);
    }

    /** An activation has begun or run out: what it lets through does, too. */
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

    /** Empty if {@link TrustedOperators#account} refuses it; the log says why. */
    public Optional<Jwt> verified(String token) {
        try {
            return Optional.of(operators.account(token));
        } catch (RefusedException refused) {
            LOG.warn("an account's JWT isn't used: {}", refused.getMessage());
            return Optional.empty();
        }
    }

    /** Reads the account unless that was done: its imports and limits hold on every node, wherever its clients are. */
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

    /** What is known of the account now; empty also while another server is asked for it. */
    public Optional<Account> known(String key) {
        need(key);
        return Optional.ofNullable(known.get(key)).map(JwtAccount::account);
    }

    /** The public keys of the accounts that were read. */
    public Set<String> keys() {
        return Collections.unmodifiableSet(known.keySet());
    }

    /** Empty where the account wasn't read. */
    public Optional<AccountOutline> outline(String key) {
        return Optional.ofNullable(known.get(key)).map(new JwtImports(known, epochSeconds.getAsLong())::outline);
    }

    /** Asks for the JWTs of all known accounts again; {@code changed} hears of each that is another one now. */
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

    /** There is another token for the account. */
    public void changed(String key) {
        if (known.containsKey(key) || needed.contains(key)) {
            outdated.put(key, new Object());
            find(key);
        }
    }
}
