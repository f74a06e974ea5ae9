package io.tidemark.gateway.access;

import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.Verdict.Admitted;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Users, passwords, keys and a token as the configuration names them. Any thread. */
public final class ConfiguredUsers implements Authenticator {

    private final AuthConfig config;
    private final PasswordChecks passwords;
    private final User anybody;

    /** {@code passwords} does what takes long; it outlives this object. */
    public ConfiguredUsers(AuthConfig config, PasswordChecks passwords) {
        this(config, passwords, AuthConfig.DEFAULT_ACCOUNT);
    }

    /** @param account of the clients that are no user in particular */
    public ConfiguredUsers(AuthConfig config, PasswordChecks passwords, String account) {
        anybody = User.of("", account);
        this.config = config;
        this.passwords = passwords;
    }

    @Override
    public Optional<User> anonymous(ConnectionType connection) {
        if (!config.noAuthUser().isEmpty()) {
            return config.named(config.noAuthUser())
                    .filter(login -> login.permits(connection))
                    .map(Login::user);
        }
        return config.isOpen() || config.isDefaultAccountOpen() ? Optional.of(anybody) : Optional.empty();
    }

    @Override
    public boolean isRequired() {
        return config.noAuthUser().isEmpty() && !config.isOpen();
    }

    @Override
    public boolean needsNonce() {
        return !config.nkeys().isEmpty();
    }

    @Override
    public boolean isSystemAccount(String account) {
        return account.equals(config.systemAccount());
    }

    @Override
    public Optional<Account> account(String name) {
        return Optional.ofNullable(config.accounts().get(name));
    }

    @Override
    public CompletableFuture<Verdict> judge(Presented presented) {
        Credentials given = presented.credentials();
        if (!config.nkeys().isEmpty() && !given.nkey().isEmpty()) {
            return SlowWork.ask(SlowWork.SIGNATURES, () -> CompletableFuture.completedFuture(judgeKey(presented)));
        }
        if (presented.isMapped() && !config.logins().isEmpty()) {
            return CompletableFuture.completedFuture(judgeCertificate(presented));
        }
        if (config.isOpen()) {
            return CompletableFuture.completedFuture(new Admitted(anybody.named(given.name())));
        }
        if (given.password().isEmpty()
                && given.user().isEmpty()
                && given.token().isEmpty()) {
            return CompletableFuture.completedFuture(anonymous(presented.connection())
                    .<Verdict>map(Admitted::new)
                    .orElse(Verdict.VIOLATION));
        }
        if (!config.token().isEmpty()
                && (given.user().isEmpty() || config.logins().isEmpty())) {
            return check(config.token(), given.token(), anybody.named(given.name()));
        }
        return Optional.ofNullable(config.logins().get(given.user()))
                .filter(login -> login.permits(presented.connection()))
                .filter(login -> !login.isMappable()
                        || !login.password().isEmpty()
                        || given.user().equals(config.noAuthUser()))
                .map(login -> check(login.password(), given.password(), login.user()))
                .orElseGet(() -> CompletableFuture.completedFuture(Verdict.VIOLATION));
    }

    private Verdict judgeKey(Presented presented) {
        Credentials given = presented.credentials();
        byte[] nonce = presented.nonce().getBytes(StandardCharsets.US_ASCII);
        Login login = config.nkeys().get(given.nkey());
        return login != null
                        && login.permits(presented.connection())
                        && Nkeys.verify(given.nkey(), nonce, given.signature())
                ? new Admitted(login.user())
                : Verdict.VIOLATION;
    }

    private Verdict judgeCertificate(Presented presented) {
        return presented.certificates().stream()
                .findFirst()
                .flatMap(certificate ->
                        CertificateNames.userOf(certificate, config.logins().keySet()))
                .map(name -> config.logins().get(name))
                .filter(login -> login.permits(presented.connection()))
                .<Verdict>map(login -> new Admitted(login.user()))
                .orElse(Verdict.VIOLATION);
    }

    private CompletableFuture<Verdict> check(String configured, String given, User user) {
        return passwords.check(configured, given, matches -> matches ? new Admitted(user) : Verdict.VIOLATION);
    }
}
