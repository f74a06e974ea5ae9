package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ConfigAuthenticatorTest {
    private static final User ALICE = User.of("alice", "A");
    private static final User SYSTEM = User.of("s", "$SYS");
    private static final AuthResult ANYBODY = new AuthResult.Admitted(User.of("", "$G"));

    private final PasswordChecks passwords = new PasswordChecks();

    private static Credentials user(String name, String password) {
        return new Credentials(name, password, "", "", "", "");
    }

    private static AuthRequest over(ConnectionType type, Credentials credentials) {
        return new AuthRequest(credentials, "", List.of(), false, type);
    }

    private CompletableFuture<AuthResult> authenticate(AuthConfig config, Credentials credentials) {
        return new ConfigAuthenticator(config, passwords).authenticate(over(ConnectionType.STANDARD, credentials));
    }

    @Test
    void aUserMayBeRestrictedToSomeConnectionTypes() {
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login("p", ALICE, Set.of(ConnectionType.WEBSOCKET))));
        Authenticator authenticator = new ConfigAuthenticator(config, passwords);

        assertThat(authenticator.authenticate(over(ConnectionType.STANDARD, user("alice", "p"))))
                .isCompletedWithValue(AuthResult.VIOLATION);
        assertThat(authenticator.authenticate(over(ConnectionType.WEBSOCKET, user("alice", "p"))))
                .isCompletedWithValue(new AuthResult.Admitted(ALICE));
    }

    @Test
    void noCredentialsAreNeededIfOnlyTheSystemAccountHasUsers() {
        AuthConfig config =
                new AuthConfig(Map.of("s", new Login("p", SYSTEM)), Map.of(), "", "", "$SYS", true, Map.of());

        assertThat(authenticate(config, user("", ""))).isCompletedWithValue(ANYBODY);
        assertThat(authenticate(config, user("s", "p"))).isCompletedWithValue(new AuthResult.Admitted(SYSTEM));
        assertThat(authenticate(config, user("s", "q"))).isCompletedWithValue(AuthResult.VIOLATION);
        assertThat(new ConfigAuthenticator(config, passwords).isRequired()).isTrue();
    }

    @Test
    void aHashIsComputedOnceForEachCorrectPassword() {
        String hash = BCrypt.withDefaults().hashToString(8, "right".toCharArray());
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login(hash, ALICE)));

        assertThat(authenticate(config, user("alice", "right"))).succeedsWithin(Duration.ofMinutes(1));
        assertThat(authenticate(config, user("alice", "right"))).isCompletedWithValue(new AuthResult.Admitted(ALICE));
        assertThat(authenticate(config, user("alice", "wrong")))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(AuthResult.VIOLATION);
    }

    @Test
    void aCancelledPasswordCheckIsSkipped() {
        String slow = BCrypt.withDefaults().hashToString(10, "right".toCharArray());
        List<Boolean> compared = new ArrayList<>();
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            checks.add(passwords.check(slow, "wrong", matches -> {
                synchronized (compared) {
                    compared.add(matches);
                }
                return matches;
            }));
        }

        checks.forEach(check -> check.cancel(false));
        assertThat(passwords.check(slow, "right", matches -> matches))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(true);

        synchronized (compared) {
            assertThat(compared).hasSizeLessThan(100);
        }
    }

    @Test
    void theNoAuthUserIsAlsoRestrictedToItsConnectionTypes() {
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login("p", ALICE, Set.of(ConnectionType.WEBSOCKET))))
                .withNoAuthUser("alice");
        Authenticator users = new ConfigAuthenticator(config, passwords);

        assertThat(users.anonymous(ConnectionType.WEBSOCKET)).hasValue(ALICE);
        assertThat(users.anonymous(ConnectionType.STANDARD)).isEmpty();
        assertThat(authenticate(config, user("", ""))).isCompletedWithValue(AuthResult.VIOLATION);
    }

    @Test
    void anNkeyUserAuthenticatesBySigningTheNonce() {
        SigningKey key = SigningKey.of(Nkeys.Kind.USER);
        AuthConfig config = new AuthConfig(
                Map.of(), Map.of(key.publicKey(), new Login("", ALICE)), "", "", "$SYS", false, Map.of());
        String signature = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(key.sign("nonce".getBytes(StandardCharsets.US_ASCII)));
        Credentials signed = new Credentials("", "", "", key.publicKey(), "", signature);
        Function<String, AuthResult> byNonce = nonce -> new ConfigAuthenticator(config, passwords)
                .authenticate(new AuthRequest(signed, nonce, List.of(), false, ConnectionType.STANDARD))
                .join();

        assertThat(byNonce.apply("nonce")).isEqualTo(new AuthResult.Admitted(ALICE));
        assertThat(byNonce.apply("another")).isEqualTo(AuthResult.VIOLATION);
    }

    @Test
    void anUnexpectedJwtOrNkeyCountsAsNoCredentials() {
        AuthConfig config =
                AuthConfig.of(Map.of("alice", new Login("p", ALICE))).withNoAuthUser("alice");

        assertThat(authenticate(config, new Credentials("", "", "", "UKEY", "eyJ", "signed")))
                .isCompletedWithValue(new AuthResult.Admitted(ALICE));
    }
}
