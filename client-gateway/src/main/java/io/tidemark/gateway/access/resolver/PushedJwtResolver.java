package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtResolver;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** For a resolver without a directory: the JWTs that were pushed since the node's start, in front of the resolver's own. */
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

    /** Waits for the resolver. If that can't be reached the JWT is taken: it may revoke somebody. */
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

    /** The resolver's own JWT of the account counts again. */
    public void forget(String account) {
        pushed.remove(account);
    }

    /** Forgets each pushed JWT for which the resolver has one that was issued later. */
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
