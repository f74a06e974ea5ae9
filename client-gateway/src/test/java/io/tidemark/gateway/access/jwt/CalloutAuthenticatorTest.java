package io.tidemark.gateway.access.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.AuthResult.Admitted;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientDetails;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.ConfigAuthenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.PasswordChecks;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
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

/**
 * A callout service in the account AUTH authenticates all clients except its own user and the users of the account
 * OTHER.
 */
class CalloutAuthenticatorTest {
    private static final ClientDetails CLIENT_DETAILS =
            new ClientDetails("192.0.2.1", 7, new ClientSoftware("till", "go", "1"), 1, "", "");

    private final FakeAuthService service = new FakeAuthService();
    private final SigningKey server = SigningKey.ofServer();
    private String answered = "";

    private AuthResult authenticate(String user, String password, String exchangeKey) {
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
        return authenticate(config, user, password, exchangeKey);
    }

    private AuthResult authenticate(AuthConfig config, String user, String password, String exchangeKey) {
        Callout callout =
                new Callout("AUTH", service.account.publicKey(), Set.of("auth"), exchangeKey, List.of("AUTH", "APP"));
        CalloutService asked = new CalloutService(
                server, ExchangeKey.create(), json -> json.text("name", "n1"), service, () -> FakeAuthService.NOW);
        Credentials credentials = new Credentials(user, password, "", "", "", "");
        return new CalloutAuthenticator(
                        new ConfigAuthenticator(config, new PasswordChecks()), callout, asked, Duration.ofSeconds(2))
                .reauthenticate(
                        new AuthRequest(credentials, "", List.of(), false, ConnectionType.STANDARD, CLIENT_DETAILS),
                        answered)
                .join();
    }

    private User admitted(String user) {
        AuthResult authResult = authenticate(user, "pwd", "");
        assertThat(authResult).isInstanceOf(Admitted.class);
        return ((Admitted) authResult).user();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theServiceAssignsAUserToAnUnknownClient(boolean isSealed) {
        service.permissions = permissions -> permissions.object("pub", pub -> pub.texts("allow", List.of("ok.>")));

        AuthResult authResult = authenticate("alice", "?", isSealed ? service.exchange.publicKey() : "");

        assertThat(((Admitted) authResult).user())
                .isEqualTo(new User(
                        "known",
                        "APP",
                        new SubjectPermissions(List.of("ok.>"), List.of()),
                        SubjectPermissions.ALL,
                        null));
    }

    @Test
    void theRequestIdentifiesTheServerAndCarriesTheClientsCredentials() {
        authenticate("alice", "secret", "");

        Jwt request = service.request.orElseThrow();
        JsonObject nats = request.nats();
        assertThat(request.issuer()).isEqualTo(server.publicKey());
        assertThat(request.subscribers()).isEqualTo("nats-authorization-request");
        assertThat(nats.object("server_id").text("name")).isEqualTo("n1");
        assertThat(nats.object("client_info").text("host")).isEqualTo("192.0.2.1");
        assertThat(nats.object("client_info").text("kind")).isEqualTo("Client");
        assertThat(nats.object("connect_opts").text("pass")).isEqualTo("secret");
        assertThat(nats.object("connect_opts").text("lang")).isEqualTo("go");
    }

    @Test
    void exemptUsersAndAccountsBypassTheCallout() {
        service.isSilent = true;

        assertThat(admitted("other").account()).isEqualTo("OTHER");
        assertThat(admitted("auth").account()).isEqualTo("AUTH");
        assertThat(authenticate("auth", "wrong", "")).isEqualTo(AuthResult.VIOLATION);
        assertThat(authenticate("app", "pwd", "")).isEqualTo(AuthResult.VIOLATION);
    }

    @Test
    void withoutConfiguredUsersTheServicesNameDoesNotBypassTheCallout() {
        service.place = "$G";

        assertThat(authenticate(AuthConfig.OPEN, "auth", "any", "")).isEqualTo(AuthResult.VIOLATION);
        assertThat(authenticate(AuthConfig.OPEN, "alice", "any", "")).isInstanceOf(Admitted.class);
    }

    @Test
    void usersOfTheServicesAccountMayNotPublishToTheCalloutSubject() {
        service.place = "AUTH";

        assertThat(admitted("auth").publish().permitsPublish(Callout.SUBJECT)).isFalse();
        assertThat(admitted("alice").publish().permitsPublish(Callout.SUBJECT)).isFalse();
        assertThat(admitted("alice").publish().permitsPublish("other")).isTrue();
    }

    @Test
    void aUserExpiresWithItsJwt() {
        service.claims = claims -> claims.number("exp", FakeAuthService.NOW + 5);

        assertThat(admitted("alice").bounds().expires()).isEqualTo(FakeAuthService.NOW + 5);
    }

    @Test
    void reauthenticationChecksTheEarlierResponseWithoutANewCallout() {
        Admitted first = (Admitted) authenticate("alice", "?", "");
        answered = first.calloutJwt();

        assertThat(authenticate("alice", "?", "")).isEqualTo(first);
        assertThat(authenticate(AuthConfig.OPEN, "alice", "?", ""))
                .as("its account is gone")
                .isEqualTo(AuthResult.VIOLATION);
        assertThat(service.questions).isOne();
    }

    /** Responses that must be refused. */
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
    void anInvalidResponseRefusesTheClient(Flaw flaw) {
        switch (flaw) {
            case ERROR -> service.error = "not today";
            case EMPTY -> service.isEmpty = true;
            case OTHER_USER -> service.user = SigningKey.of(Nkeys.Kind.USER).publicKey();
            case OTHER_SERVER -> service.server = SigningKey.ofServer().publicKey();
            case OTHER_SIGNER -> service.signer = SigningKey.of(Nkeys.Kind.ACCOUNT);
            case NO_ACCOUNT -> service.place = "NOWHERE";
            case EXPIRED -> service.claims = claims -> claims.number("exp", FakeAuthService.NOW);
            case PROXY_REQUIRED -> service.permissions = permissions -> permissions.flag("proxy_required", true);
            case OTHER_CONNECTION ->
                service.permissions =
                        permissions -> permissions.texts("allowed_connection_types", List.of("WEBSOCKET"));
            case OTHER_NETWORK -> service.permissions = permissions -> permissions.texts("src", List.of("10.0.0.0/8"));
            case ISSUER_ACCOUNT ->
                service.permissions = permissions -> permissions.text("issuer_account", service.account.publicKey());
        }

        assertThat(authenticate("alice", "?", "")).isEqualTo(AuthResult.VIOLATION);
    }
}
