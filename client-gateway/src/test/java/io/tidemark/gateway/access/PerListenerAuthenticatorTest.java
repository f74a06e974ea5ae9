package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** WebSocket clients log in as "page", all others as "other". */
class PerListenerAuthenticatorTest {
    private final Authenticator users =
            new PerListenerAuthenticator(only("other"), Map.of(ConnectionType.WEBSOCKET, only("page")));

    private static Authenticator only(String user) {
        return new ConfigAuthenticator(
                AuthConfig.of(Map.of(user, new Login("pw", User.of(user, "$G")))), new PasswordChecks());
    }

    @ParameterizedTest
    @CsvSource({"STANDARD, other, true", "STANDARD, page, false", "WEBSOCKET, page, true", "WEBSOCKET, other, false"})
    void eachListenerHasItsOwnUsers(ConnectionType connection, String user, boolean comesIn) {
        AuthRequest authRequest =
                new AuthRequest(new Credentials(user, "pw", "", "", "", ""), "", List.of(), false, connection);

        assertThat(users.authenticate(authRequest).join() instanceof AuthResult.Admitted)
                .isEqualTo(comesIn);
        assertThat(users.forConnection(connection).authenticate(authRequest).join() instanceof AuthResult.Admitted)
                .isEqualTo(comesIn);
    }
}
