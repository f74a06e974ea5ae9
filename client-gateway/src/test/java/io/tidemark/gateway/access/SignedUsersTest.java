package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.SignedUsers.Admittance;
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

/** Judges tokens that NATS's own library has made. */
class SignedUsersTest {
    private final Properties tokens = new Properties();
    private String accountToken = "";
    private long now;
    private Set<String> pinned = Set.of();
    private String sentinel = "";
    private Applicant applicant = from("192.0.2.1");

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

    private Verdict judge(String user, String signature, ConnectionType connection) {
        SignedAccounts accounts = new SignedAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                AccountTokens.of(Map.of(token("account"), accountToken)),
                () -> now);
        String shown = user.isEmpty() ? "" : token(user + ".jwt");
        Credentials credentials = new Credentials("", "", "", "", shown, signature);
        Presented presented = new Presented(credentials, token("nonce"), List.of(), false, connection, applicant);
        CalloutService service = new CalloutService(
                SigningKey.ofServer(), ExchangeKey.create(), server -> {}, new FakeAuthService(), () -> now);
        return new SignedUsers(
                        accounts, new Admittance("", pinned, sentinel, Duration.ofSeconds(2)), service, () -> now)
                .judge(presented)
                .join();
    }

    private static Applicant from(String address) {
        return new Applicant(address, 1, ConnectOptions.DEFAULT.software(), 1, "", "");
    }

    /** The first time from the tokens' own on at which clocks in Tokyo show this. */
    private long inTokyo(String time) {
        ZonedDateTime made = Instant.ofEpochSecond(Long.parseLong(token("now"))).atZone(ZoneId.of("Asia/Tokyo"));
        ZonedDateTime then = made.with(LocalTime.parse(time));
        return (then.isBefore(made) ? then.plusDays(1) : then).toEpochSecond();
    }

    private Verdict judge(String user) {
        return judge(user, token(user + ".sig"), ConnectionType.STANDARD);
    }

    private User admitted(String user) {
        Verdict verdict = judge(user);
        assertThat(verdict).isInstanceOf(Verdict.Admitted.class);
        return ((Verdict.Admitted) verdict).user();
    }

    @Test
    void aUserMayBeSignedByTheAccountOrByOneOfItsKeys() {
        assertThat(admitted("plain").account()).isEqualTo(token("account"));
        assertThat(admitted("signed").account()).isEqualTo(token("account"));
        assertThat(admitted("plain").publish()).isEqualTo(SubjectRules.ALL);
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
    void othersAreRefused(String user, Refusal why) {
        assertThat(judge(user)).isEqualTo(new Verdict.Refused(why));
    }

    @Test
    void theConnectionMayMatter() {
        assertThat(judge("websocket", token("websocket.sig"), ConnectionType.WEBSOCKET))
                .isInstanceOf(Verdict.Admitted.class);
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
    void aTokenMayHoldForSomeAddressesOnly(String address, boolean holds) {
        applicant = from(address);

        assertThat(judge("placed") instanceof Verdict.Admitted).isEqualTo(holds);
    }

    @ParameterizedTest
    @CsvSource({"21:59:59, false", "22:00:01, true", "05:59:59, true", "06:00:00, false", "12:00:00, false"})
    void aTokenMayHoldForSomeHoursOnly(String time, boolean holds) {
        now = inTokyo(time);

        assertThat(judge("nightly") instanceof Verdict.Admitted).isEqualTo(holds);
    }

    @Test
    void whoComesInTimeHasToLeaveInTime() {
        now = inTokyo("23:00:00");

        assertThat(admitted("nightly").bounds().expires())
                .isEqualTo(now + Duration.ofHours(7).toSeconds());
        assertThat(admitted("nightly").bounds().expiry()).isEqualTo(Refusal.USER_EXPIRED);
    }

    @Test
    void onlyABearerNeedNotSign() {
        assertThat(judge("plain", "", ConnectionType.STANDARD)).isEqualTo(Verdict.VIOLATION);
        assertThat(judge("plain", token("signed.sig"), ConnectionType.STANDARD)).isEqualTo(Verdict.VIOLATION);
        assertThat(judge("bearer", "", ConnectionType.STANDARD)).isInstanceOf(Verdict.Admitted.class);
    }

    @Test
    void whoShowsNothingMayBeTheSentinel() {
        assertThat(judge("", "", ConnectionType.STANDARD)).isEqualTo(Verdict.VIOLATION);

        sentinel = token("bearer.jwt");

        assertThat(judge("", "", ConnectionType.STANDARD)).isInstanceOf(Verdict.Admitted.class);
        assertThat(SignedUsers.isForAnybody(sentinel)).isTrue();
        assertThat(SignedUsers.isForAnybody(token("plain.jwt"))).isFalse();
    }

    @Test
    void aNodeMayLetInOnlyTheUsersOfSomeAccounts() {
        pinned = Set.of(token("shop"));
        assertThat(judge("plain")).isEqualTo(Verdict.VIOLATION);

        pinned = Set.of(token("shop"), token("account"));
        assertThat(judge("plain")).isInstanceOf(Verdict.Admitted.class);
    }

    @Test
    void aTokenBringsItsPermissionsAndLimits() {
        User user = admitted("limited");

        assertThat(user.publish().allow()).containsExactly("ok.>");
        assertThat(user.subscribe()).isEqualTo(new SubjectRules(null, List.of("no.>")));
        assertThat(user.bounds().maxPayload()).isEqualTo(1000);
        assertThat(user.bounds().maxSubscriptions()).isEqualTo(3);
    }

    @Test
    void aKeyMaySayWhatItsUsersMayDo() {
        User user = admitted("scoped");

        assertThat(user.publish().allow()).containsExactlyInAnyOrder("out.scoped.>", "_INBOX.>");
        assertThat(user.subscribe().allow()).containsExactlyInAnyOrder("in.red", "_INBOX.>");
    }

    @Test
    void aTokenMayRunOut() {
        assertThat(admitted("short").bounds().expires()).isBetween(now, now + 60);

        now += 60;

        assertThat(judge("short")).isEqualTo(new Verdict.Refused(Refusal.USER_EXPIRED));
    }

    @Test
    void anAccountMayRevokeEverybody() {
        accountToken = token("account.limited.jwt");

        assertThat(judge("plain")).isEqualTo(new Verdict.Refused(Refusal.REVOKED));
    }

    @Test
    void aChangedTokenIsNone() {
        tokens.setProperty("plain.jwt", token("plain.jwt").replaceFirst("\\.ey", ".eyJ"));

        assertThat(judge("plain")).isEqualTo(Verdict.VIOLATION);
    }
}
