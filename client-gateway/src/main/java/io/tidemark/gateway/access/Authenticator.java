package io.tidemark.gateway.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Authenticates clients and determines their user. Thread-safe. */
public interface Authenticator {
    /** Returns the authenticator for this connection type, always the same instance. */
    default Authenticator forConnection(ConnectionType connection) {
        return this;
    }

    /** Returns the user for a client without credentials; empty if credentials are required. */
    Optional<User> anonymous(ConnectionType connection);

    /** The {@code auth_required} flag of INFO: true if credentials would make a difference. */
    boolean isRequired();

    /** True if INFO must include a nonce for the client to sign. */
    boolean needsNonce();

    boolean isSystemAccount(String account);

    /**
     * Returns the account's limits if this authenticator knows them, from a JWT or the configuration; otherwise empty.
     */
    default Optional<Account> account(String name) {
        return Optional.empty();
    }

    /**
     * Checks a client's credentials. The future may complete later, on another thread. Cancelling it skips checks that
     * haven't started.
     */
    CompletableFuture<AuthResult> authenticate(AuthRequest authRequest);

    /**
     * Checks whether a connected client may stay. The auth callout isn't repeated: its earlier response is checked
     * against the current rules.
     *
     * @param calloutJwt from the client's {@link AuthResult.Admitted}
     */
    default CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return authenticate(authRequest);
    }
}
