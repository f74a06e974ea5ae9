package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtResolver;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Wraps a resolver that has no directory. JWTs pushed since the node started are kept in memory and take precedence
 * over the resolver's own.
 */
public final class PushedJwtResolver extends JwtStore {
    private final JwtResolver resolver;
    private final Map<String, String> pushed = new ConcurrentHashMap<>();

    public PushedJwtResolver(JwtResolver resolver) {
        this.resolver = resolver;
    }

    @Override
    public CompletableFuture<Optional<String>> find(String account) {
        return CompletableFuture.completedFuture(pushed.get(account))
                .thenCompose(token ->
                        token == null ? resolver.find(account) : CompletableFuture.completedFuture(Optional.of(token)));
    }

    /**
     * Blocks on the resolver. If the resolver is unreachable, the JWT is accepted anyway, because it may contain a
     * revocation.
     */
    @Override
    Stored store(Jwt jwt, String token) {
        Optional<String> present = find(jwt.subject())
                .exceptionally(unreachable -> Optional.of(""))
                .join();
        RefusedException.unless(present.isPresent(), "the resolver doesn't have this account");
        Stored stored = compare(jwt, token, present);
        if (stored != Stored.OUTDATED) {
            pushed.put(jwt.subject(), token.strip());
        }
        return stored;
    }

    /** Drops the account's pushed JWT, so that the resolver's own applies again. */
    public void forget(String account) {
        pushed.remove(account);
    }

    /** Drops each pushed JWT for which the resolver has a newer one. */
    public CompletableFuture<Void> forgetOutdated() {
        return CompletableFuture.allOf(pushed.entrySet().stream()
                .map(entry -> resolver.find(entry.getKey()).thenAccept(own -> {
                    if (compare(Jwt.parse(entry.getValue()), entry.getValue(), own) == Stored.OUTDATED) {
                        pushed.remove(entry.getKey(), entry.getValue());
                    }
                }))
                .toArray(CompletableFuture[]::new));
    }
}
