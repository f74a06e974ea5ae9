package io.tidemark.gateway.access;

import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.AuthResult.Admitted;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Authenticates clients against the users, passwords, NKeys and auth token in the configuration. Thread-safe. */
public final class ConfigAuthenticator implements Authenticator {

    private final AuthConfig config;
    private final PasswordChecks passwords;
    private final User anybody;

    /** {@code passwords} runs the slow hash checks and outlives this object. */
    public ConfigAuthenticator(AuthConfig config, PasswordChecks passwords) {
        this(config, passwords, AuthConfig.DEFAULT_ACCOUNT);
    }

    /** @param account the account for clients that don't log in as a configured user */
    public ConfigAuthenticator(AuthConfig config, PasswordChecks passwords, String account) {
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
    public CompletableFuture<AuthResult> authenticate(AuthRequest authRequest) {
        Credentials given = authRequest.credentials();
        if (!config.nkeys().isEmpty() && !given.nkey().isEmpty()) {
            return AuthExecutor.ask(
                    AuthExecutor.SIGNATURES, () -> CompletableFuture.completedFuture(authenticateKey(authRequest)));
        }
        if (authRequest.isMapped() && !config.logins().isEmpty()) {
            return CompletableFuture.completedFuture(authenticateCertificate(authRequest));
        }
        if (config.isOpen()) {
            return CompletableFuture.completedFuture(new Admitted(anybody.named(given.name())));
        }
        if (given.password().isEmpty()
                && given.user().isEmpty()
                && given.token().isEmpty()) {
            return CompletableFuture.completedFuture(anonymous(authRequest.connection())
                    .<AuthResult>map(Admitted::new)
                    .orElse(AuthResult.VIOLATION));
        }
        if (!config.token().isEmpty()
                && (given.user().isEmpty() || config.logins().isEmpty())) {
            return check(config.token(), given.token(), anybody.named(given.name()));
        }
        return Optional.ofNullable(config.logins().get(given.user()))
                .filter(login -> login.permits(authRequest.connection()))
                .filter(login -> !login.isMappable()
                        || !login.password().isEmpty()
                        || given.user().equals(config.noAuthUser()))
                .map(login -> check(login.password(), given.password(), login.user()))
                .orElseGet(() -> CompletableFuture.completedFuture(AuthResult.VIOLATION));
    }

    private AuthResult authenticateKey(AuthRequest authRequest) {
        Credentials given = authRequest.credentials();
        byte[] nonce = authRequest.nonce().getBytes(StandardCharsets.US_ASCII);
        Login login = config.nkeys().get(given.nkey());
        return login != null
                        && login.permits(authRequest.connection())
                        && Nkeys.verify(given.nkey(), nonce, given.signature())
                ? new Admitted(login.user())
                : AuthResult.VIOLATION;
    }

    private AuthResult authenticateCertificate(AuthRequest authRequest) {
        return authRequest.certificates().stream()
                .findFirst()
                .flatMap(certificate ->
                        CertificateNames.userOf(certificate, config.logins().keySet()))
                .map(name -> config.logins().get(name))
                .filter(login -> login.permits(authRequest.connection()))
                .<AuthResult>map(login -> new Admitted(login.user()))
                .orElse(AuthResult.VIOLATION);
    }

    private CompletableFuture<AuthResult> check(String configured, String given, User user) {
        return passwords.check(configured, given, matches -> matches ? new Admitted(user) : AuthResult.VIOLATION);
    }
}
