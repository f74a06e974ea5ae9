package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.tidemark.gateway.access.AuthConfig.Login;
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

class ConfiguredUsersTest {
    private static final User ALICE = User.of("alice", "A");
    private static final User SYSTEM = User.of("s", "$SYS");
    private static final Verdict ANYBODY = new Verdict.Admitted(User.of("", "$G"));

    private final PasswordChecks passwords = new PasswordChecks();

    private static Credentials user(String name, String password) {
        return new Credentials(name, password, "", "", "", "");
    }

    private static Presented over(ConnectionType type, Credentials credentials) {
        return new Presented(credentials, "", List.of(), false, type);
    }

    private CompletableFuture<Verdict> judge(AuthConfig config, Credentials credentials) {
        return new ConfiguredUsers(config, passwords).judge(over(ConnectionType.STANDARD, credentials));
    }

    @Test
    void aUserMayBeKeptToSomeConnections() {
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login("p", ALICE, Set.of(ConnectionType.WEBSOCKET))));
        Authenticator authenticator = new ConfiguredUsers(config, passwords);

        assertThat(authenticator.judge(over(ConnectionType.STANDARD, user("alice", "p"))))
                .isCompletedWithValue(Verdict.VIOLATION);
        assertThat(authenticator.judge(over(ConnectionType.WEBSOCKET, user("alice", "p"))))
                .isCompletedWithValue(new Verdict.Admitted(ALICE));
    }

    @Test
    void whereOnlyTheSystemAccountHasUsersOthersNeedNoCredentials() {
        AuthConfig config =
                new AuthConfig(Map.of("s", new Login("p", SYSTEM)), Map.of(), "", "", "$SYS", true, Map.of());

        assertThat(judge(config, user("", ""))).isCompletedWithValue(ANYBODY);
        assertThat(judge(config, user("s", "p"))).isCompletedWithValue(new Verdict.Admitted(SYSTEM));
        assertThat(judge(config, user("s", "q"))).isCompletedWithValue(Verdict.VIOLATION);
        assertThat(new ConfiguredUsers(config, passwords).isRequired()).isTrue();
    }

    @Test
    void aHashIsComputedOnceForEachRightPassword() {
        String hash = BCrypt.withDefaults().hashToString(8, "right".toCharArray());
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login(hash, ALICE)));

        assertThat(judge(config, user("alice", "right"))).succeedsWithin(Duration.ofMinutes(1));
        assertThat(judge(config, user("alice", "right"))).isCompletedWithValue(new Verdict.Admitted(ALICE));
        assertThat(judge(config, user("alice", "wrong")))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(Verdict.VIOLATION);
    }

    @Test
    void whoHasGoneIsNotJudged() {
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
    void theUserWithoutCredentialsIsKeptToItsConnectionsToo() {
        AuthConfig config = AuthConfig.of(Map.of("alice", new Login("p", ALICE, Set.of(ConnectionType.WEBSOCKET))))
                .withNoAuthUser("alice");
        Authenticator users = new ConfiguredUsers(config, passwords);

        assertThat(users.anonymous(ConnectionType.WEBSOCKET)).hasValue(ALICE);
        assertThat(users.anonymous(ConnectionType.STANDARD)).isEmpty();
        assertThat(judge(config, user("", ""))).isCompletedWithValue(Verdict.VIOLATION);
    }

    @Test
    void aKeyGetsInBySigningTheNonce() {
        SigningKey key = SigningKey.of(Nkeys.Kind.USER);
        AuthConfig config = new AuthConfig(
                Map.of(), Map.of(key.publicKey(), new Login("", ALICE)), "", "", "$SYS", false, Map.of());
        String signature = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(key.sign("nonce".getBytes(StandardCharsets.US_ASCII)));
        Credentials signed = new Credentials("", "", "", key.publicKey(), "", signature);
        Function<String, Verdict> byNonce = nonce -> new ConfiguredUsers(config, passwords)
                .judge(new Presented(signed, nonce, List.of(), false, ConnectionType.STANDARD))
                .join();

        assertThat(byNonce.apply("nonce")).isEqualTo(new Verdict.Admitted(ALICE));
        assertThat(byNonce.apply("another")).isEqualTo(Verdict.VIOLATION);
    }

    @Test
    void aJwtOrKeyThatNobodyAsksForCountsAsNoCredentials() {
        AuthConfig config =
                AuthConfig.of(Map.of("alice", new Login("p", ALICE))).withNoAuthUser("alice");

        assertThat(judge(config, new Credentials("", "", "", "UKEY", "eyJ", "signed")))
                .isCompletedWithValue(new Verdict.Admitted(ALICE));
    }
}
