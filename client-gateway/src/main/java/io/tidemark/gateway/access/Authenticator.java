package io.tidemark.gateway.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Says who a client is. Any thread. */
public interface Authenticator {
    /** The authenticator for connections of this type: always the same object. */
    default Authenticator behind(ConnectionType connection) {
        return this;
    }

    /** The user of a client without credentials; empty where credentials are required. */
    Optional<User> anonymous(ConnectionType connection);

    /** What INFO says: true where credentials would make a difference. */
    boolean isRequired();

    /** True where INFO has to give clients something to sign. */
    boolean needsNonce();

    boolean isSystemAccount(String account);

    /** What is known of an account whose clients bring its description along; empty for others. */
    default Optional<Account> account(String name) {
        return Optional.empty();
    }

    /**
     * Judges what a client shows. The answer may come later, on another thread; who cancels it before isn't judged any
     * more.
     */
    CompletableFuture<AuthResult> authenticate(AuthRequest authRequest);

    /**
     * Whether a client that is in may stay. An auth callout isn't asked again: its answer is held against the present rules.
     *
     * @param calloutJwt of the client's {@link AuthResult.Admitted}
     */
    default CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return authenticate(authRequest);
    }
}
