package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthExecutor;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.AuthResult.Admitted;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.jwt.CalloutService.CalloutRequest;
import io.tidemark.gateway.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Auth callout outside operator mode: a service decides whether a client is admitted, and as which user. The users
 * listed in the {@link Callout} bypass the service. If the callout lists accounts, so do the configured users of other
 * accounts, except the default account. Thread-safe.
 */
public final class CalloutAuthenticator implements Authenticator {
    private final Authenticator configured;
    private final Callout callout;
    private final CalloutService service;
    private final Duration timeout;

    /** {@code timeout} is how long to wait for the service's response. */
    public CalloutAuthenticator(Authenticator configured, Callout callout, CalloutService service, Duration timeout) {
        this.configured = configured;
        this.callout = callout;
        this.service = service;
        this.timeout = timeout;
    }

    /** Always empty: clients without credentials also go through the callout. */
    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        return Optional.empty();
    }

    @Override
    public boolean isRequired() {
        return configured.isRequired();
    }

    /**
     * True if no users are configured. The configured authenticator then admits any client under any name, so its
     * result proves nothing.
     */
    private boolean isOpen() {
        return !configured.isRequired()
                && configured
                        .anonymous(ConnectionType.STANDARD)
                        .filter(user -> user.name().isEmpty())
                        .isPresent();
    }

    @Override
    public boolean needsNonce() {
        return configured.needsNonce();
    }

    @Override
    public boolean isSystemAccount(String account) {
        return configured.isSystemAccount(account);
    }

    @Override
    public Optional<Account> account(String name) {
        return configured.account(name);
    }

    @Override
    public CompletableFuture<AuthResult> authenticate(AuthRequest authRequest) {
        return reauthenticate(authRequest, "");
    }

    @Override
    public CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return AuthExecutor.then(
                configured.authenticate(authRequest),
                authResult -> authenticate(authRequest, calloutJwt, isOpen() ? AuthResult.VIOLATION : authResult));
    }

    private CompletableFuture<AuthResult> authenticate(
            AuthRequest authRequest, String calloutJwt, AuthResult authResult) {
        User known = authResult instanceof Admitted admitted ? admitted.user() : null;
        String account = known == null ? AuthConfig.DEFAULT_ACCOUNT : known.account();
        String name = known == null ? authRequest.credentials().name() : known.name();
        boolean isDelegated = account.equals(AuthConfig.DEFAULT_ACCOUNT)
                || callout.accounts().isEmpty()
                || callout.accounts().contains(account);
        if (!isDelegated || callout.users().contains(name)) {
            return CompletableFuture.completedFuture(
                    known == null ? authResult : new Admitted(callout.restrict(known)));
        }
        return service.authenticate(
                new CalloutRequest(callout, authRequest, name, timeout, signer -> true),
                calloutJwt,
                jwt -> CompletableFuture.completedFuture(user(jwt, authRequest)));
    }

    private User user(Jwt jwt, AuthRequest authRequest) {
        String own = '"' + callout.account() + '"';
        UserClaims token = UserClaims.own(jwt);
        long until = token.checkCallout(authRequest, callout.account(), service.now());
        RefusedException.unless(
                jwt.nats().text("issuer_account").isEmpty(),
                "Error non operator mode account " + own + ": attempted to use issuer_account");
        RefusedException.unless(
                jwt.issuer().equals(callout.issuer()),
                "Wrong issuer for auth callout response on account " + own + ", expected \"" + callout.issuer()
                        + "\" got \"" + jwt.issuer() + "\"");
        String account = jwt.subscribers();
        RefusedException.unless(
                account.equals(AuthConfig.DEFAULT_ACCOUNT)
                        || isSystemAccount(account)
                        || account(account).isPresent(),
                "No valid account \"" + account + "\" for auth callout response on account " + own
                        + ": account missing");
        User user = token.user(account, JsonObject.EMPTY, token.calloutBounds(until, Refusal.USER_EXPIRED));
        String given = authRequest.credentials().user();
        return jwt.name().isEmpty() ? given.isEmpty() ? user : user.named(given) : user.named(jwt.name());
    }
}
