package io.tidemark.gateway.access.jwt;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks up account JWTs. Thread-safe. */
public interface JwtResolver {
    /** Finds the JWT by the account's public key; empty if there is none. */
    CompletableFuture<Optional<String>> find(String account);

    /** A resolver for the JWTs in the configuration. */
    static JwtResolver of(Map<String, String> tokens) {
        return account -> CompletableFuture.completedFuture(Optional.ofNullable(tokens.get(account)));
    }

    /** Returns a resolver that tries this one first and falls back to {@code others}. */
    default JwtResolver or(JwtResolver others) {
        return account -> find(account)
                .thenCompose(
                        token -> token.isPresent() ? CompletableFuture.completedFuture(token) : others.find(account));
    }
}
