package io.tidemark.node;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.access.AccountRequests;
import io.tidemark.gateway.access.AccountTokens;
import io.tidemark.gateway.access.SignedAccounts;
import io.tidemark.gateway.access.TokenDirectory;
import io.tidemark.gateway.access.TokenRequests;
import io.tidemark.gateway.access.TokenServer;
import io.tidemark.gateway.json.Json;
import io.tidemark.node.config.ConfigException;
import io.tidemark.node.config.NodeConfig.Operators;
import io.tidemark.node.config.NodeConfig.Resolver;
import io.tidemark.storage.Bytes;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds accounts' JWTs in operator mode, where {@code resolver} and {@code resolver_preload} say. Any thread. */
final class AccountResolver {
    private static final Logger LOG = LoggerFactory.getLogger(AccountResolver.class);
    private static final Duration LOOK_UP_WITHIN = Duration.ofMillis(1500);

    private final Resolver resolver;
    private final String systemAccount;
    private final AccountRequests requests;
    private final @Nullable TokenDirectory directory;
    private final SignedAccounts accounts;
    private volatile Map<String, String> preloaded;
    private volatile @Nullable TokenRequests keeper;

    /** Throws {@link ConfigException} where an operator's JWT, or the directory, can't be used. */
    AccountResolver(Operators operators, String systemAccount, AccountRequests requests) {
        this.systemAccount = systemAccount;
        this.requests = requests;
        resolver = operators.resolver();
        preloaded = operators.preloaded();
        AccountTokens configured = account -> AccountTokens.of(preloaded).find(account);
        try {
            boolean hasDirectory = resolver.kind() == Resolver.Kind.DIRECTORY || resolver.kind() == Resolver.Kind.CACHE;
            directory = hasDirectory ? new TokenDirectory(Path.of(resolver.place()), resolver.bounds()) : null;
            if (directory != null) {
                preloaded.keySet().forEach(directory::keep);
            }
            AccountTokens here = directory == null ? configured : directory.or(configured);
            accounts = SignedAccounts.of(
                    operators.tokens(),
                    switch (resolver.kind()) {
                        case MEMORY, DIRECTORY -> here;
                        case URL -> here.or(new TokenServer(resolver.place()));
                        case CACHE -> here.or(this::fetch);
                    });
        } catch (IllegalArgumentException unusable) {
            throw new ConfigException("error parsing operator JWT: " + unusable.getMessage());
        } catch (UncheckedIOException failed) {
            throw new ConfigException("resolver directory: " + failed.getMessage());
        }
    }

    SignedAccounts accounts() {
        return accounts;
    }

    /** Joins the accounts that share subjects, and lets the system account keep the directory. {@code server} names this node. */
    void serve(Gateway gateway, Consumer<Json> server) {
        accounts.onSharing(gateway.router()::ways);
        gateway.router().whenAccountUsed(accounts::need);
        if (directory == null) {
            return;
        }
        TokenRequests tokens =
                new TokenRequests(directory, accounts, resolver.allowDelete(), server, gateway::accountChanged);
        keeper = tokens;
        preloaded.forEach(this::store);
        if (resolver.kind() == Resolver.Kind.CACHE) {
            gateway.serveCache(systemAccount, tokens);
        } else {
            gateway.serve(systemAccount, tokens);
        }
    }

    /** From here on the configuration has these tokens. */
    void preload(Map<String, String> tokens) {
        Map<String, String> before = preloaded;
        preloaded = tokens;
        tokens.forEach((account, token) -> {
            if (!token.equals(before.get(account))) {
                store(account, token);
                accounts.changed(account);
            }
        });
        before.keySet().stream().filter(account -> !tokens.containsKey(account)).forEach(accounts::changed);
    }

    /** Fails where no node answers: one that has the token may be down. */
    private CompletableFuture<Optional<String>> fetch(String account) {
        return requests.ask(
                        systemAccount, TokenRequests.lookUpSubject(account), Bytes.EMPTY, Bytes.EMPTY, LOOK_UP_WITHIN)
                .thenApplyAsync(token -> {
                    store(account, token.utf8());
                    return Optional.of(token.utf8());
                });
    }

    private void store(String account, String token) {
        TokenRequests tokens = keeper;
        try {
            if (tokens != null && directory != null) {
                directory.keep(account);
                tokens.take(Bytes.utf8(token));
            }
        } catch (UncheckedIOException failed) {
            LOG.warn("an account's token can't be written to the resolver's directory: {}", failed.getMessage());
        }
    }
}
