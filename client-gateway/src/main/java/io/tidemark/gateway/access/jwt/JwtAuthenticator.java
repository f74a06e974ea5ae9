package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthExecutor;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.AuthResult.Admitted;
import io.tidemark.gateway.access.AuthResult.Refused;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.jwt.CalloutService.CalloutRequest;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients in operator mode. A client presents a user JWT that carries its permissions and is signed by an
 * account, whose own JWT is signed by a trusted operator. Thread-safe.
 */
public final class JwtAuthenticator implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(JwtAuthenticator.class);
    private static final CompletableFuture<AuthResult> VIOLATION =
            CompletableFuture.completedFuture(AuthResult.VIOLATION);

    private final JwtAccounts accounts;
    private final OperatorSettings admittance;
    private final CalloutService service;
    private final LongSupplier epochSeconds;

    /** {@code service} makes the requests for accounts that use auth callout. */
    public JwtAuthenticator(
            JwtAccounts accounts, OperatorSettings admittance, CalloutService service, LongSupplier epochSeconds) {
        this.accounts = accounts;
        this.admittance = admittance;
        this.service = service;
        this.epochSeconds = epochSeconds;
    }

    /**
     * The node's own authentication settings, which apply in addition to the JWTs.
     *
     * @param systemAccount the system account's public key; empty for none
     * @param pinnedAccounts the only accounts, besides the system account, whose users are admitted; empty for all
     * @param sentinel the JWT used for clients that present none; empty to refuse them
     * @param timeout how long to wait for an auth callout response
     */
    public record OperatorSettings(
            String systemAccount, Set<String> pinnedAccounts, String sentinel, Duration timeout) {
        public OperatorSettings {
            pinnedAccounts = Set.copyOf(pinnedAccounts);
        }

        boolean isOpenTo(String account) {
            return pinnedAccounts.isEmpty() || pinnedAccounts.contains(account) || account.equals(systemAccount);
        }
    }

    /** True for a bearer user JWT, or for one whose scoped signing key may make it a bearer JWT. */
    public static boolean mayBeBearer(String token) {
        return userToken(token)
                .map(UserClaims::own)
                .filter(user -> user.isBearer()
                        || !user.jwt().nats().text("issuer_account").isEmpty() && user.isWithoutPermissions())
                .isPresent();
    }

    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        return Optional.empty();
    }

    @Override
    public boolean isRequired() {
        return true;
    }

    @Override
    public boolean needsNonce() {
        return true;
    }

    @Override
    public boolean isSystemAccount(String account) {
        return account.equals(admittance.systemAccount());
    }

    @Override
    public Optional<Account> account(String name) {
        return accounts.known(name);
    }

    /** Runs off the event loop, because signature checks take milliseconds. */
    @Override
    public CompletableFuture<AuthResult> authenticate(AuthRequest authRequest) {
        return reauthenticate(authRequest, "");
    }

    @Override
    public CompletableFuture<AuthResult> reauthenticate(AuthRequest authRequest, String calloutJwt) {
        return AuthExecutor.ask(AuthExecutor.SIGNATURES, () -> authenticateNow(authRequest, calloutJwt));
    }

    private CompletableFuture<AuthResult> authenticateNow(AuthRequest authRequest, String calloutJwt) {
        Optional<Jwt> token = userToken(authRequest.credentials().jwt()).or(() -> userToken(admittance.sentinel()));
        if (token.isEmpty()) {
            return VIOLATION;
        }
        Jwt jwt = token.get();
        String issuerAccount = jwt.nats().text("issuer_account");
        String key = issuerAccount.isEmpty() ? jwt.issuer() : issuerAccount;
        if (!admittance.isOpenTo(key)) {
            LOG.debug("Account {} not listed as operator pinned account", key);
            return VIOLATION;
        }
        return accounts.find(key)
                .thenCompose(account -> account.map(
                                found -> callOut(found, authRequest, calloutJwt, authenticate(authRequest, jwt, found)))
                        .orElse(VIOLATION));
    }

    private static Optional<Jwt> userToken(String text) {
        return Jwt.read(text).filter(jwt -> jwt.is("user") && Nkeys.isUser(jwt.subject()));
    }

    private CompletableFuture<AuthResult> callOut(
            JwtAccount account, AuthRequest authRequest, String calloutJwt, AuthResult authResult) {
        Callout callout = account.callout();
        if (callout.users().isEmpty() || !(authResult instanceof Admitted admitted)) {
            return CompletableFuture.completedFuture(authResult);
        }
        String user = admitted.user().name();
        if (callout.users().contains(user)) {
            return CompletableFuture.completedFuture(new Admitted(callout.restrict(admitted.user())));
        }
        return service.authenticate(
                new CalloutRequest(callout, authRequest, user, admittance.timeout(), account::isSignedBy),
                calloutJwt,
                jwt -> place(callout, jwt, authRequest));
    }

    /** Looks up the account that the callout service signed the user for, and creates the user in it. */
    private CompletableFuture<User> place(Callout callout, Jwt jwt, AuthRequest authRequest) {
        String issuerAccount = jwt.nats().text("issuer_account");
        String key = issuerAccount.isEmpty() ? jwt.issuer() : issuerAccount;
        RefusedException.unless(
                callout.mayPlaceIn(key),
                "Account \"" + jwt.issuer() + "\" not permitted as valid account option for auth callout for account \""
                        + callout.account() + "\"");
        return accounts.find(key).thenApply(found -> {
            JwtAccount account = found.orElseThrow(() -> new RefusedException("No valid account \"" + key
                    + "\" for auth callout response on account \"" + callout.account() + "\": account missing"));
            return placed(jwt, account, authRequest);
        });
    }

    private User placed(Jwt jwt, JwtAccount account, AuthRequest authRequest) {
        long now = epochSeconds.getAsLong();
        String name = account.account().name();
        UserClaims token = UserClaims.of(jwt, account);
        RefusedException.unless(
                account.maySignUsers(jwt.issuer()), "User JWT issuer \"" + jwt.issuer() + "\" is not known");
        RefusedException.unless(
                token.hasOneSetOfPermissions(),
                "User JWT is not valid: scoped users require no permissions or limits set");
        RefusedException.unless(
                admittance.isOpenTo(name), "Account \"" + name + "\" not listed as operator pinned account");
        RefusedException.unless(account.isValidAt(now), "Account \"" + name + "\" has expired, or isn't valid yet");
        RefusedException.unless(!account.hasRevoked(jwt), "Authorized user on account \"" + name + "\" is revoked");
        User user = user(token, account, token.checkCallout(authRequest, name, now), token::calloutBounds);
        return jwt.name().isEmpty() ? user : user.named(jwt.name());
    }

    private AuthResult authenticate(AuthRequest authRequest, Jwt jwt, JwtAccount account) {
        long now = epochSeconds.getAsLong();
        if (account.isExpiredAt(now)) {
            return new Refused(Refusal.ACCOUNT_EXPIRED);
        }
        if (jwt.isExpiredAt(now)) {
            return new Refused(Refusal.USER_EXPIRED);
        }
        if (account.hasRevoked(jwt)) {
            return new Refused(Refusal.REVOKED);
        }
        UserClaims token = UserClaims.of(jwt, account);
        OptionalLong until = token.until(now);
        boolean isFine = jwt.isValidAt(now)
                && account.isValidAt(now)
                && account.maySignUsers(jwt.issuer())
                && token.hasOneSetOfPermissions()
                && token.permits(authRequest.connection())
                && !token.isForProxies()
                && (token.isBearer() ? !account.forbidsBearers() : hasSignedNonce(authRequest, jwt.subject()))
                && token.permitsAddress(authRequest.clientDetails().address())
                && until.isPresent();
        return isFine ? admit(token, account, until.getAsLong()) : AuthResult.VIOLATION;
    }

    private static AuthResult admit(UserClaims token, JwtAccount account, long until) {
        try {
            return new Admitted(user(token, account, until, token::bounds));
        } catch (RefusedException unfilled) {
            LOG.warn("user {} is refused: {}", token.jwt().subject(), unfilled.getMessage());
            return AuthResult.VIOLATION;
        }
    }

    private static User user(
            UserClaims token, JwtAccount account, long until, BiFunction<Long, Refusal, User.Bounds> bounds) {
        long expires = UserClaims.sooner(until, account.expires());
        return token.user(
                account.account().name(),
                account.nats().object("default_permissions"),
                bounds.apply(expires, expires == until ? Refusal.USER_EXPIRED : Refusal.ACCOUNT_EXPIRED));
    }

    private static boolean hasSignedNonce(AuthRequest authRequest, String key) {
        Credentials given = authRequest.credentials();
        return !given.signature().isEmpty()
                && Nkeys.verify(key, authRequest.nonce().getBytes(StandardCharsets.US_ASCII), given.signature());
    }
}
