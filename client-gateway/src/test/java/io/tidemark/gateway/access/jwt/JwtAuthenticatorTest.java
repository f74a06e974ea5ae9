package io.tidemark.gateway.access.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.ClientDetails;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.jwt.JwtAuthenticator.OperatorSettings;
import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Authenticates with JWTs created by the NATS jwt library. */
class JwtAuthenticatorTest {
    private final Properties tokens = new Properties();
    private String accountToken = "";
    private long now;
    private Set<String> pinned = Set.of();
    private String sentinel = "";
    private ClientDetails clientDetails = from("192.0.2.1");

    @BeforeEach
    void read() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "jwt", "tokens.properties"))) {
            tokens.load(file);
        }
        accountToken = token("account.jwt");
        now = Long.parseLong(token("now"));
    }

    private String token(String name) {
        return Objects.requireNonNull(tokens.getProperty(name), name);
    }

    private AuthResult authenticate(String user, String signature, ConnectionType connection) {
        JwtAccounts accounts = new JwtAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                JwtResolver.of(Map.of(token("account"), accountToken)),
                () -> now);
        String shown = user.isEmpty() ? "" : token(user + ".jwt");
        Credentials credentials = new Credentials("", "", "", "", shown, signature);
        AuthRequest authRequest =
                new AuthRequest(credentials, token("nonce"), List.of(), false, connection, clientDetails);
        CalloutService service = new CalloutService(
                SigningKey.ofServer(), ExchangeKey.create(), server -> {}, new FakeAuthService(), () -> now);
        return new JwtAuthenticator(
                        accounts, new OperatorSettings("", pinned, sentinel, Duration.ofSeconds(2)), service, () -> now)
                .authenticate(authRequest)
                .join();
    }

    private static ClientDetails from(String address) {
        return new ClientDetails(address, 1, ConnectOptions.DEFAULT.software(), 1, "", "");
    }

    /** The first instant, from the JWTs' issue time on, at which the local time in Tokyo is the given one. */
    private long inTokyo(String time) {
        ZonedDateTime made = Instant.ofEpochSecond(Long.parseLong(token("now"))).atZone(ZoneId.of("Asia/Tokyo"));
        ZonedDateTime then = made.with(LocalTime.parse(time));
        return (then.isBefore(made) ? then.plusDays(1) : then).toEpochSecond();
    }

    private AuthResult authenticate(String user) {
        return authenticate(user, token(user + ".sig"), ConnectionType.STANDARD);
    }

    private User admitted(String user) {
        AuthResult authResult = authenticate(user);
        assertThat(authResult).isInstanceOf(AuthResult.Admitted.class);
        return ((AuthResult.Admitted) authResult).user();
    }

    @Test
    void aUserMayBeSignedByTheAccountOrByOneOfItsKeys() {
        assertThat(admitted("plain").account()).isEqualTo(token("account"));
        assertThat(admitted("signed").account()).isEqualTo(token("account"));
        assertThat(admitted("plain").publish()).isEqualTo(SubjectPermissions.ALL);
    }

    @ParameterizedTest
    @CsvSource({
        "expired, USER_EXPIRED",
        "revoked, REVOKED",
        "stranger, VIOLATION",
        "websocket, VIOLATION",
        "placed, VIOLATION",
        "proxied, VIOLATION",
        "untagged, VIOLATION",
        "greedy, VIOLATION"
    })
    void invalidUsersAreRefused(String user, Refusal why) {
        assertThat(authenticate(user)).isEqualTo(new AuthResult.Refused(why));
    }

    @Test
    void aJwtMayRestrictTheConnectionType() {
        assertThat(authenticate("websocket", token("websocket.sig"), ConnectionType.WEBSOCKET))
                .isInstanceOf(AuthResult.Admitted.class);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, true",
        "11.1.2.3, false",
        "::ffff:10.1.2.3, true",
        "2001:db8::1, false",
        "localhost, false",
        "'', false"
    })
    void aJwtMayRestrictTheSourceAddresses(String address, boolean holds) {
        clientDetails = from(address);

        assertThat(authenticate("placed") instanceof AuthResult.Admitted).isEqualTo(holds);
    }

    @ParameterizedTest
    @CsvSource({"21:59:59, false", "22:00:01, true", "05:59:59, true", "06:00:00, false", "12:00:00, false"})
    void aJwtMayRestrictTheConnectTimes(String time, boolean holds) {
        now = inTokyo(time);

        assertThat(authenticate("nightly") instanceof AuthResult.Admitted).isEqualTo(holds);
    }

    @Test
    void aUserExpiresAtTheEndOfItsTimeWindow() {
        now = inTokyo("23:00:00");

        assertThat(admitted("nightly").bounds().expires())
                .isEqualTo(now + Duration.ofHours(7).toSeconds());
        assertThat(admitted("nightly").bounds().expiry()).isEqualTo(Refusal.USER_EXPIRED);
    }

    @Test
    void onlyABearerJwtNeedsNoNonceSignature() {
        assertThat(authenticate("plain", "", ConnectionType.STANDARD)).isEqualTo(AuthResult.VIOLATION);
        assertThat(authenticate("plain", token("signed.sig"), ConnectionType.STANDARD))
                .isEqualTo(AuthResult.VIOLATION);
        assertThat(authenticate("bearer", "", ConnectionType.STANDARD)).isInstanceOf(AuthResult.Admitted.class);
    }

    @Test
    void aClientWithoutAJwtUsesTheSentinel() {
        assertThat(authenticate("", "", ConnectionType.STANDARD)).isEqualTo(AuthResult.VIOLATION);

        sentinel = token("bearer.jwt");

        assertThat(authenticate("", "", ConnectionType.STANDARD)).isInstanceOf(AuthResult.Admitted.class);
        assertThat(JwtAuthenticator.mayBeBearer(sentinel)).isTrue();
        assertThat(JwtAuthenticator.mayBeBearer(token("plain.jwt"))).isFalse();
    }

    @Test
    void aNodeMayAdmitOnlyTheUsersOfPinnedAccounts() {
        pinned = Set.of(token("shop"));
        assertThat(authenticate("plain")).isEqualTo(AuthResult.VIOLATION);

        pinned = Set.of(token("shop"), token("account"));
        assertThat(authenticate("plain")).isInstanceOf(AuthResult.Admitted.class);
    }

    @Test
    void aJwtCarriesItsPermissionsAndLimits() {
        User user = admitted("limited");

        assertThat(user.publish().allow()).containsExactly("ok.>");
        assertThat(user.subscribe()).isEqualTo(new SubjectPermissions(null, List.of("no.>")));
        assertThat(user.bounds().maxPayload()).isEqualTo(1000);
        assertThat(user.bounds().maxSubscriptions()).isEqualTo(3);
    }

    @Test
    void aScopedSigningKeySetsItsUsersPermissions() {
        User user = admitted("scoped");

        assertThat(user.publish().allow()).containsExactlyInAnyOrder("out.scoped.>", "_INBOX.>");
        assertThat(user.subscribe().allow()).containsExactlyInAnyOrder("in.red", "_INBOX.>");
    }

    @Test
    void aJwtMayExpire() {
        assertThat(admitted("short").bounds().expires()).isBetween(now, now + 60);

        now += 60;

        assertThat(authenticate("short")).isEqualTo(new AuthResult.Refused(Refusal.USER_EXPIRED));
    }

    @Test
    void anAccountMayRevokeAllItsUsers() {
        accountToken = token("account.limited.jwt");

        assertThat(authenticate("plain")).isEqualTo(new AuthResult.Refused(Refusal.REVOKED));
    }

    @Test
    void aTamperedJwtIsRefused() {
        tokens.setProperty("plain.jwt", token("plain.jwt").replaceFirst("\\.ey", ".eyJ"));

        assertThat(authenticate("plain")).isEqualTo(AuthResult.VIOLATION);
    }
}
