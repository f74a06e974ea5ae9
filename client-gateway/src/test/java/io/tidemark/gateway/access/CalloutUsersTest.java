package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.Verdict.Admitted;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A service in the account AUTH decides about everybody but itself and the users of the account OTHER. */
class CalloutUsersTest {
    private static final Applicant APPLICANT =
            new Applicant("192.0.2.1", 7, new ClientSoftware("till", "go", "1"), 1, "", "");

    private final FakeAuthService service = new FakeAuthService();
    private final SigningKey server = SigningKey.ofServer();
    private String answered = "";

    private Verdict judge(String user, String password, String exchangeKey) {
        AuthConfig config = new AuthConfig(
                Map.of(
                        "auth", new Login("pwd", User.of("auth", "AUTH")),
                        "app", new Login("pwd", User.of("app", "APP")),
                        "other", new Login("pwd", User.of("other", "OTHER"))),
                Map.of(),
                "",
                "",
                "$SYS",
                false,
                Map.of(
                        "AUTH", new Account("AUTH", ClientLimits.NONE, null),
                        "APP", new Account("APP", ClientLimits.NONE, null)));
        return judge(config, user, password, exchangeKey);
    }

    private Verdict judge(AuthConfig config, String user, String password, String exchangeKey) {
        Callout callout =
                new Callout("AUTH", service.account.publicKey(), Set.of("auth"), exchangeKey, List.of("AUTH", "APP"));
        CalloutService asked = new CalloutService(
                server, ExchangeKey.create(), json -> json.text("name", "n1"), service, () -> FakeAuthService.NOW);
        Credentials credentials = new Credentials(user, password, "", "", "", "");
        return new CalloutUsers(
                        new ConfiguredUsers(config, new PasswordChecks()), callout, asked, Duration.ofSeconds(2))
                .judgeAgain(
                        new Presented(credentials, "", List.of(), false, ConnectionType.STANDARD, APPLICANT), answered)
                .join();
    }

    private User admitted(String user) {
        Verdict verdict = judge(user, "pwd", "");
        assertThat(verdict).isInstanceOf(Admitted.class);
        return ((Admitted) verdict).user();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theServiceSaysWhoAStrangerIs(boolean isSealed) {
        service.rights = rights -> rights.object("pub", pub -> pub.texts("allow", List.of("ok.>")));

        Verdict verdict = judge("alice", "?", isSealed ? service.exchange.publicKey() : "");

        assertThat(((Admitted) verdict).user())
                .isEqualTo(
                        new User("known", "APP", new SubjectRules(List.of("ok.>"), List.of()), SubjectRules.ALL, null));
    }

    @Test
    void theServiceIsToldWhoAsksAndWhatTheClientShows() {
        judge("alice", "secret", "");

        Jwt request = service.request.orElseThrow();
        JsonObject nats = request.nats();
        assertThat(request.issuer()).isEqualTo(server.publicKey());
        assertThat(request.audience()).isEqualTo("nats-authorization-request");
        assertThat(nats.object("server_id").text("name")).isEqualTo("n1");
        assertThat(nats.object("client_info").text("host")).isEqualTo("192.0.2.1");
        assertThat(nats.object("client_info").text("kind")).isEqualTo("Client");
        assertThat(nats.object("connect_opts").text("pass")).isEqualTo("secret");
        assertThat(nats.object("connect_opts").text("lang")).isEqualTo("go");
    }

    @Test
    void onlySomeAreAskedAbout() {
        service.isSilent = true;

        assertThat(admitted("other").account()).isEqualTo("OTHER");
        assertThat(admitted("auth").account()).isEqualTo("AUTH");
        assertThat(judge("auth", "wrong", "")).isEqualTo(Verdict.VIOLATION);
        assertThat(judge("app", "pwd", "")).isEqualTo(Verdict.VIOLATION);
    }

    @Test
    void withoutConfiguredUsersNobodyIsTheServiceByName() {
        service.place = "$G";

        assertThat(judge(AuthConfig.OPEN, "auth", "any", "")).isEqualTo(Verdict.VIOLATION);
        assertThat(judge(AuthConfig.OPEN, "alice", "any", "")).isInstanceOf(Admitted.class);
    }

    @Test
    void nobodyInTheServicesAccountMayPretendToBeAServer() {
        service.place = "AUTH";

        assertThat(admitted("auth").publish().permitsPublish(Callout.SUBJECT)).isFalse();
        assertThat(admitted("alice").publish().permitsPublish(Callout.SUBJECT)).isFalse();
        assertThat(admitted("alice").publish().permitsPublish("other")).isTrue();
    }

    @Test
    void aUserLeavesWhenItsTokenExpires() {
        service.claims = claims -> claims.number("exp", FakeAuthService.NOW + 5);

        assertThat(admitted("alice").bounds().expires()).isEqualTo(FakeAuthService.NOW + 5);
    }

    @Test
    void anAnswerIsCheckedAgainWithoutAskingAgain() {
        Admitted first = (Admitted) judge("alice", "?", "");
        answered = first.calloutJwt();

        assertThat(judge("alice", "?", "")).isEqualTo(first);
        assertThat(judge(AuthConfig.OPEN, "alice", "?", ""))
                .as("its account is gone")
                .isEqualTo(Verdict.VIOLATION);
        assertThat(service.questions).isOne();
    }

    /** Answers that let nobody in. */
    private enum Flaw {
        ERROR,
        EMPTY,
        OTHER_USER,
        OTHER_SERVER,
        OTHER_SIGNER,
        NO_ACCOUNT,
        EXPIRED,
        PROXY_REQUIRED,
        OTHER_CONNECTION,
        OTHER_NETWORK,
        ISSUER_ACCOUNT
    }

    @ParameterizedTest
    @EnumSource(Flaw.class)
    void anAnswerWithAFlawLetsNobodyIn(Flaw flaw) {
        switch (flaw) {
            case ERROR -> service.error = "not today";
            case EMPTY -> service.isEmpty = true;
            case OTHER_USER -> service.user = SigningKey.of(Nkeys.Kind.USER).publicKey();
            case OTHER_SERVER -> service.server = SigningKey.ofServer().publicKey();
            case OTHER_SIGNER -> service.signer = SigningKey.of(Nkeys.Kind.ACCOUNT);
            case NO_ACCOUNT -> service.place = "NOWHERE";
            case EXPIRED -> service.claims = claims -> claims.number("exp", FakeAuthService.NOW);
            case PROXY_REQUIRED -> service.rights = rights -> rights.flag("proxy_required", true);
            case OTHER_CONNECTION ->
                service.rights = rights -> rights.texts("allowed_connection_types", List.of("WEBSOCKET"));
            case OTHER_NETWORK -> service.rights = rights -> rights.texts("src", List.of("10.0.0.0/8"));
            case ISSUER_ACCOUNT ->
                service.rights = rights -> rights.text("issuer_account", service.account.publicKey());
        }

        assertThat(judge("alice", "?", "")).isEqualTo(Verdict.VIOLATION);
    }
}
