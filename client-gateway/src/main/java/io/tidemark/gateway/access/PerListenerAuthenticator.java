package io.tidemark.gateway.access;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Picks an authenticator by connection type, so that a listener can have its own users instead of the general ones.
 *
 * @param others used for all connection types that aren't in {@code own}
 */
public record PerListenerAuthenticator(Authenticator others, Map<ConnectionType, Authenticator> own)
        implements Authenticator {
    public PerListenerAuthenticator {
        own = Map.copyOf(own);
    }

    @Override
    public Authenticator forConnection(ConnectionType connection) {
        return own.getOrDefault(connection, others);
    }

    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        return forConnection(connection).anonymous(connection);
    }

    @Override
    public boolean isRequired() {
        return others.isRequired();
    }

    @Override
    public boolean needsNonce() {
        return others.needsNonce();
    }

    @Override
    public boolean isSystemAccount(String account) {
        return others.isSystemAccount(account);
    }

    @Override
    public Optional<Account> account(String name) {
        return others.account(name);
    }

    @Override
    public CompletableFuture<AuthResult> authenticate(AuthRequest authRequest) {
        return forConnection(authRequest.connection()).authenticate(authRequest);
    }

    @Override
    public CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return forConnection(authRequest.connection()).reauthenticate(authRequest, calloutJwt);
    }
}
