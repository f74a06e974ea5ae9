package io.tidemark.node.access;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.access.jwt.AccountRequests;
import io.tidemark.gateway.access.jwt.JwtAccounts;
import io.tidemark.gateway.access.jwt.JwtResolver;
import io.tidemark.gateway.access.jwt.TrustedOperators;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.resolver.DirectoryJwtResolver;
import io.tidemark.gateway.access.resolver.JwtRequests;
import io.tidemark.gateway.access.resolver.JwtUpdates;
import io.tidemark.gateway.access.resolver.PushedJwtResolver;
import io.tidemark.gateway.access.resolver.UrlJwtResolver;
import io.tidemark.gateway.json.Json;
import io.tidemark.node.config.NodeConfig.Operators;
import io.tidemark.node.config.NodeConfig.Resolver;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.storage.Bytes;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up account JWTs in operator mode, as configured by {@code resolver} and {@code resolver_preload}. Any thread.
 */
final class AccountResolver {
    private static final Logger LOG = LoggerFactory.getLogger(AccountResolver.class);
    private static final Duration LOOK_UP_WITHIN = Duration.ofMillis(1500);

    private final Resolver resolver;
    private final String systemAccount;
    private final AccountRequests requests;
    private final @Nullable DirectoryJwtResolver directory;
    private final PushedJwtResolver pushed;
    private final JwtAccounts accounts;
    private volatile Map<String, String> preloaded;
    private volatile @Nullable JwtRequests keeper;

    /** Throws {@link ConfigException} if an operator JWT or the resolver directory can't be used. */
    AccountResolver(Operators operators, String systemAccount, AccountRequests requests) {
        this.systemAccount = systemAccount;
        this.requests = requests;
        resolver = operators.resolver();
        preloaded = operators.preloaded();
        JwtResolver configured = account -> JwtResolver.of(preloaded).find(account);
        try {
            directory = resolver.hasDirectory()
                    ? new DirectoryJwtResolver(Path.of(resolver.place()), resolver.bounds())
                    : null;
            if (directory != null) {
                preloaded.keySet().forEach(directory::keep);
            }
            JwtResolver here = directory == null ? configured : directory.or(directory.withoutDeleted(configured));
            pushed = new PushedJwtResolver(
                    resolver.kind() == Resolver.Kind.URL ? here.or(new UrlJwtResolver(resolver.place())) : here);
            LongSupplier now = () -> Instant.now().getEpochSecond();
            accounts = new JwtAccounts(
                    trusted(operators, systemAccount),
                    switch (resolver.kind()) {
                        case MEMORY, URL -> pushed;
                        case DIRECTORY -> here;
                        case CACHE -> here.or(Objects.requireNonNull(directory).withoutDeleted(this::fetch));
                    },
                    now);
            if (resolver.kind() == Resolver.Kind.DIRECTORY && Nkeys.isAccount(systemAccount)) {
                accounts.bootstrapWith(systemAccount);
            }

        } catch (UncheckedIOException failed) {
            throw new ConfigException("resolver directory: " + failed.getMessage());
        }
    }

    /** Throws {@link ConfigException} if an operator JWT can't be used. */
    static TrustedOperators trusted(Operators operators, String systemAccount) {
        try {
            return operators.keys().isEmpty()
                    ? TrustedOperators.of(
                            operators.tokens(), systemAccount, Instant.now().getEpochSecond())
                    : new TrustedOperators(operators.keys(), Set.of());
        } catch (IllegalArgumentException unusable) {
            throw new ConfigException("error parsing operator JWT: " + unusable.getMessage());
        }
    }

    JwtAccounts accounts() {
        return accounts;
    }

    /**
     * Installs the imports between accounts and serves the resolver's requests in the system account. {@code server}
     * writes this node's identity into responses.
     */
    void serve(Gateway gateway, Consumer<Json> server) {
        accounts.onImportsChanged(gateway.router()::imports);
        gateway.router().whenAccountUsed(accounts::need);
        if (directory == null) {
            gateway.serve(systemAccount, new JwtUpdates(pushed, accounts, server, gateway::accountChanged));
            return;
        }
        JwtRequests tokens = new JwtRequests(
                directory, accounts, resolver.allowDelete(), systemAccount, server, gateway::accountChanged);
        keeper = tokens;
        preloaded.forEach(this::store);
        if (resolver.kind() == Resolver.Kind.CACHE) {
            gateway.serveCache(systemAccount, tokens);
        } else {
            gateway.serve(systemAccount, tokens);
        }
    }

    /**
     * Replaces the preloaded JWTs. A URL resolver is queried again, and {@code changed} is called with each account
     * that has changed there.
     */
    void reload(Map<String, String> tokens, Consumer<String> changed) {
        Map<String, String> before = preloaded;
        preloaded = tokens;
        Set<String> named = new HashSet<>(before.keySet());
        named.addAll(tokens.keySet());
        for (String account : named) {
            String token = tokens.get(account);
            if (!Objects.equals(token, before.get(account))) {
                if (token != null) {
                    store(account, token);
                }
                pushed.forget(account);
                accounts.changed(account);
            }
        }
        if (resolver.kind() == Resolver.Kind.URL) {
            pushed.forgetOutdated().whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.warn("pushed JWTs can't be compared with the resolver's: {}", failure.toString());
                }
                accounts.refresh(changed);
            });
        }
    }

    /** Fails if no node answers, because a node that has the JWT may be down. */
    private CompletableFuture<Optional<String>> fetch(String account) {
        return requests.ask(systemAccount, JwtRequests.lookUpSubject(account), Bytes.EMPTY, Bytes.EMPTY, LOOK_UP_WITHIN)
                .thenApplyAsync(token -> {
                    store(account, token.utf8());
                    return Optional.of(token.utf8());
                });
    }

    private void store(String account, String token) {
        JwtRequests tokens = keeper;
        try {
            if (tokens != null && directory != null) {
                directory.keep(account);
                tokens.take(Bytes.utf8(token));
            }
        } catch (UncheckedIOException failed) {
            LOG.warn("an account's JWT can't be written to the resolver's directory: {}", failed.getMessage());
        }
    }
}
