package io.tidemark.gateway.access;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Users of whom some may come in only by one type of connection, where nobody else does.
 *
 * @param others for all types that {@code own} doesn't name
 */
public record PerListenerAuthenticator(Authenticator others, Map<ConnectionType, Authenticator> own)
        implements Authenticator {
    public PerListenerAuthenticator {
        own = Map.copyOf(own);
    }

    @Override
    public Authenticator behind(ConnectionType connection) {
        return own.getOrDefault(connection, others);
    }

    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        return behind(connection).anonymous(connection);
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
        return behind(authRequest.connection()).authenticate(authRequest);
    }

    @Override
    public CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return behind(authRequest.connection()).reauthenticate(authRequest, calloutJwt);
    }
}
