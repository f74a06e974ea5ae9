package io.tidemark.gateway.access;

import io.tidemark.gateway.access.CalloutService.Question;
import io.tidemark.gateway.access.Verdict.Admitted;
import io.tidemark.gateway.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Configured users of whom a service decides whether they come in, and as whom: of all but those that the {@link Callout} names
 * and, where it names accounts, those of other accounts. Any thread.
 */
public final class CalloutUsers implements Authenticator {
    private final Authenticator configured;
    private final Callout callout;
    private final CalloutService service;
    private final Duration patience;

    /** {@code patience} is how long the service has. */
    public CalloutUsers(Authenticator configured, Callout callout, CalloutService service, Duration patience) {
        this.configured = configured;
        this.callout = callout;
        this.service = service;
        this.patience = patience;
    }

    /** Empty: the service decides about clients without credentials, too. */
    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        return Optional.empty();
    }

    @Override
    public boolean isRequired() {
        return configured.isRequired();
    }

    /** True where no users are configured: then everybody is let in under any name, which proves nothing. */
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
    public CompletableFuture<Verdict> judge(Presented presented) {
        return judgeAgain(presented, "");
    }

    @Override
    public CompletableFuture<Verdict> judgeAgain(Presented presented, String calloutJwt) {
        return SlowWork.then(
                configured.judge(presented),
                verdict -> judge(presented, calloutJwt, isOpen() ? Verdict.VIOLATION : verdict));
    }

    private CompletableFuture<Verdict> judge(Presented presented, String calloutJwt, Verdict verdict) {
        User known = verdict instanceof Admitted admitted ? admitted.user() : null;
        String account = known == null ? AuthConfig.DEFAULT_ACCOUNT : known.account();
        String name = known == null ? presented.credentials().name() : known.name();
        boolean isDelegated = account.equals(AuthConfig.DEFAULT_ACCOUNT)
                || callout.accounts().isEmpty()
                || callout.accounts().contains(account);
        if (!isDelegated || callout.users().contains(name)) {
            return CompletableFuture.completedFuture(known == null ? verdict : new Admitted(callout.restrict(known)));
        }
        return service.judge(
                new Question(callout, presented, name, patience, signer -> true),
                calloutJwt,
                jwt -> CompletableFuture.completedFuture(user(jwt, presented)));
    }

    private User user(Jwt jwt, Presented presented) {
        String own = '"' + callout.account() + '"';
        UserToken token = UserToken.own(jwt);
        long until = token.checkCallout(presented, callout.account(), service.now());
        RefusedException.unless(
                jwt.nats().text("issuer_account").isEmpty(),
                "Error non operator mode account " + own + ": attempted to use issuer_account");
        RefusedException.unless(
                jwt.issuer().equals(callout.issuer()),
                "Wrong issuer for auth callout response on account " + own + ", expected \"" + callout.issuer()
                        + "\" got \"" + jwt.issuer() + "\"");
        String account = jwt.audience();
        RefusedException.unless(
                account.equals(AuthConfig.DEFAULT_ACCOUNT)
                        || isSystemAccount(account)
                        || account(account).isPresent(),
                "No valid account \"" + account + "\" for auth callout response on account " + own
                        + ": account missing");
        User user = token.user(account, JsonObject.EMPTY, token.calloutBounds(until, Refusal.USER_EXPIRED));
        String given = presented.credentials().user();
        return jwt.name().isEmpty() ? given.isEmpty() ? user : user.named(given) : user.named(jwt.name());
    }
}
