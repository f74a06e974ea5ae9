package io.tidemark.gateway.access.jwt;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where accounts' JWTs are found. Any thread. */
public interface JwtResolver {
    /** By the account's public key; empty where there is none. */
    CompletableFuture<Optional<String>> find(String account);

    /** The tokens of the configuration. */
    static JwtResolver of(Map<String, String> tokens) {
        return account -> CompletableFuture.completedFuture(Optional.ofNullable(tokens.get(account)));
    }

    /** The same, and where one is missing, the others. */
    default JwtResolver or(JwtResolver others) {
        return account -> find(account)
                .thenCompose(
                        token -> token.isPresent() ? CompletableFuture.completedFuture(token) : others.find(account));
    }
}
