package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtResolver;
import java.util.Optional;

/** A resolver that also stores the account JWTs pushed to this node. Thread-safe. */
public abstract sealed class JwtStore implements JwtResolver permits DirectoryJwtResolver, PushedJwtResolver {
    /** The outcome of storing a JWT. */
    public enum Stored {
        NEW,
        SAME,
        /** The stored JWT was issued later and is kept. */
        OUTDATED
    }

    /** Throws {@code RefusedException} or {@link java.io.UncheckedIOException}. */
    abstract Stored store(Jwt jwt, String token);

    static Stored compare(Jwt jwt, String token, Optional<String> present) {
        if (present.equals(Optional.of(token.strip()))) {
            return Stored.SAME;
        }
        boolean isOlder = present.flatMap(Jwt::read)
                .filter(other -> other.issuedAt() > jwt.issuedAt())
                .isPresent();
        return isOlder ? Stored.OUTDATED : Stored.NEW;
    }
}
