package io.tidemark.gateway.access;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Users of whom some may come in only by one type of connection, where nobody else does.
 *
 * @param others for all types that {@code own} doesn't name
 */
public record UsersByDoor(Authenticator others, Map<ConnectionType, Authenticator> own) implements Authenticator {
    public UsersByDoor {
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
    public CompletableFuture<Verdict> judge(Presented presented) {
        return behind(presented.connection()).judge(presented);
    }

    @Override
    public CompletableFuture<Verdict> judgeAgain(Presented presented, String calloutJwt) {
        return behind(presented.connection()).judgeAgain(presented, calloutJwt);
    }
}
