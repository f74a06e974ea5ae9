package io.tidemark.gateway.access;

import io.tidemark.gateway.access.CalloutService.Question;
import io.tidemark.gateway.access.Verdict.Admitted;
import io.tidemark.gateway.access.Verdict.Refused;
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
 * Users who bring their rights along: a JWT, signed by an account's key, whose own JWT an operator has signed. Any thread.
 */
public final class SignedUsers implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(SignedUsers.class);
    private static final CompletableFuture<Verdict> VIOLATION = CompletableFuture.completedFuture(Verdict.VIOLATION);

    private final SignedAccounts accounts;
    private final Admittance admittance;
    private final CalloutService service;
    private final LongSupplier epochSeconds;

    /** {@code service} asks those whom accounts leave the decision to. */
    public SignedUsers(
            SignedAccounts accounts, Admittance admittance, CalloutService service, LongSupplier epochSeconds) {
        this.accounts = accounts;
        this.admittance = admittance;
        this.service = service;
        this.epochSeconds = epochSeconds;
    }

    /**
     * What a node says of it, beside what the JWTs do.
     *
     * @param systemAccount its public key, empty where there is none
     * @param pinnedAccounts whose users come in; empty for all accounts'
     * @param sentinel the JWT of clients that show none; empty where they stay out
     * @param patience how long services have that are asked about a client
     */
    public record Admittance(String systemAccount, Set<String> pinnedAccounts, String sentinel, Duration patience) {
        public Admittance {
            pinnedAccounts = Set.copyOf(pinnedAccounts);
        }

        boolean isOpenTo(String account) {
            return pinnedAccounts.isEmpty() || pinnedAccounts.contains(account) || account.equals(systemAccount);
        }
    }

    /** True for the JWT of a user who needn't prove that the key is its own, or whose signing key may say so. */
    public static boolean isForAnybody(String token) {
        return userToken(token)
                .map(UserToken::own)
                .filter(user -> user.isBearer()
                        || !user.jwt().nats().text("issuer_account").isEmpty() && user.isWithoutRights())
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

    /** Signatures take milliseconds: an event loop has others to serve. */
    @Override
    public CompletableFuture<Verdict> judge(Presented presented) {
        return judgeAgain(presented, "");
    }

    @Override
    public CompletableFuture<Verdict> judgeAgain(Presented presented, String calloutJwt) {
        return SlowWork.ask(SlowWork.SIGNATURES, () -> judgeNow(presented, calloutJwt));
    }

    private CompletableFuture<Verdict> judgeNow(Presented presented, String calloutJwt) {
        Optional<Jwt> token = userToken(presented.credentials().jwt()).or(() -> userToken(admittance.sentinel()));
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
                                found -> callOut(found, presented, calloutJwt, judge(presented, jwt, found)))
                        .orElse(VIOLATION));
    }

    private static Optional<Jwt> userToken(String text) {
        return Jwt.read(text).filter(jwt -> jwt.is("user") && Nkeys.isUser(jwt.subject()));
    }

    private CompletableFuture<Verdict> callOut(
            SignedAccount account, Presented presented, String calloutJwt, Verdict verdict) {
        Callout callout = account.callout();
        if (callout.users().isEmpty() || !(verdict instanceof Admitted admitted)) {
            return CompletableFuture.completedFuture(verdict);
        }
        String user = admitted.user().name();
        if (callout.users().contains(user)) {
            return CompletableFuture.completedFuture(new Admitted(callout.restrict(admitted.user())));
        }
        return service.judge(
                new Question(callout, presented, user, admittance.patience(), account::isSignedBy),
                calloutJwt,
                jwt -> place(callout, jwt, presented));
    }

    /** Finds the account that the service has signed the user for. */
    private CompletableFuture<User> place(Callout callout, Jwt jwt, Presented presented) {
        String issuerAccount = jwt.nats().text("issuer_account");
        String key = issuerAccount.isEmpty() ? jwt.issuer() : issuerAccount;
        RefusedException.unless(
                callout.mayPlaceIn(key),
                "Account \"" + jwt.issuer() + "\" not permitted as valid account option for auth callout for account \""
                        + callout.account() + "\"");
        return accounts.find(key).thenApply(found -> {
            SignedAccount account = found.orElseThrow(() -> new RefusedException("No valid account \"" + key
                    + "\" for auth callout response on account \"" + callout.account() + "\": account missing"));
            return placed(jwt, account, presented);
        });
    }

    private User placed(Jwt jwt, SignedAccount account, Presented presented) {
        long now = epochSeconds.getAsLong();
        String name = account.account().name();
        UserToken token = UserToken.of(jwt, account);
        RefusedException.unless(
                account.maySignUsers(jwt.issuer()), "User JWT issuer \"" + jwt.issuer() + "\" is not known");
        RefusedException.unless(
                token.hasOneSetOfRights(), "User JWT is not valid: scoped users require no permissions or limits set");
        RefusedException.unless(
                admittance.isOpenTo(name), "Account \"" + name + "\" not listed as operator pinned account");
        RefusedException.unless(account.isValidAt(now), "Account \"" + name + "\" has expired, or isn't valid yet");
        RefusedException.unless(!account.hasRevoked(jwt), "Authorized user on account \"" + name + "\" is revoked");
        User user = user(token, account, token.checkCallout(presented, name, now), token::calloutBounds);
        return jwt.name().isEmpty() ? user : user.named(jwt.name());
    }

    private Verdict judge(Presented presented, Jwt jwt, SignedAccount account) {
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
        UserToken token = UserToken.of(jwt, account);
        OptionalLong until = token.until(now);
        boolean isFine = jwt.isValidAt(now)
                && account.isValidAt(now)
                && account.maySignUsers(jwt.issuer())
                && token.hasOneSetOfRights()
                && token.permits(presented.connection())
                && !token.isForProxies()
                && (token.isBearer() ? !account.forbidsBearers() : hasSignedNonce(presented, jwt.subject()))
                && token.permitsAddress(presented.applicant().address())
                && until.isPresent();
        return isFine ? admit(token, account, until.getAsLong()) : Verdict.VIOLATION;
    }

    private static Verdict admit(UserToken token, SignedAccount account, long until) {
        try {
            return new Admitted(user(token, account, until, token::bounds));
        } catch (RefusedException unfilled) {
            LOG.warn("user {} is refused: {}", token.jwt().subject(), unfilled.getMessage());
            return Verdict.VIOLATION;
        }
    }

    private static User user(
            UserToken token, SignedAccount account, long until, BiFunction<Long, Refusal, User.Bounds> bounds) {
        long expires = UserToken.sooner(until, account.expires());
        return token.user(
                account.account().name(),
                account.nats().object("default_permissions"),
                bounds.apply(expires, expires == until ? Refusal.USER_EXPIRED : Refusal.ACCOUNT_EXPIRED));
    }

    private static boolean hasSignedNonce(Presented presented, String key) {
        Credentials given = presented.credentials();
        return !given.signature().isEmpty()
                && Nkeys.verify(key, presented.nonce().getBytes(StandardCharsets.US_ASCII), given.signature());
    }
}
