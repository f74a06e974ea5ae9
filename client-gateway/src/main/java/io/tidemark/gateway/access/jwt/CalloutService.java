package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.AuthExecutor;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientDetails;
import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of the auth callout protocol: sends a client's credentials to the callout service and validates the
 * response. Both are JWTs, encrypted if the {@link Callout} has an xkey. Thread-safe.
 */
public final class CalloutService {
    private static final String AUDIENCE = "nats-authorization-request";
    private static final String KEY_HEADER = "Nats-Server-Xkey";
    private static final String JWT_PREFIX = "eyJ";
    private static final long VERSION = 2;
    private static final Logger LOG = LoggerFactory.getLogger(CalloutService.class);

    private final SigningKey id;
    private final ExchangeKey exchange;
    private final Consumer<Json> server;
    private final AccountRequests requests;
    private final LongSupplier epochSeconds;

    /**
     * @param id the server's key; a response must be addressed to it
     * @param server writes the other fields that identify this server
     */
    public CalloutService(
            SigningKey id,
            ExchangeKey exchange,
            Consumer<Json> server,
            AccountRequests requests,
            LongSupplier epochSeconds) {
        this.id = id;
        this.exchange = exchange;
        this.server = server;
        this.requests = requests;
        this.epochSeconds = epochSeconds;
    }

    long now() {
        return epochSeconds.getAsLong();
    }

    /**
     * The input of one callout request.
     *
     * @param user the client's user name or key, if known; otherwise empty
     * @param timeout how long to wait for the response
     * @param mayAnswer tests whether a key may sign an unencrypted response
     */
    record CalloutRequest(
            Callout callout, AuthRequest authRequest, String user, Duration timeout, Predicate<String> mayAnswer) {}

    /**
     * Authenticates the client through the callout service.
     *
     * @param answered the user JWT from an earlier response for this connection; the service is called only if this is
     *     empty
     * @param place converts the user JWT to a user; fails with a {@link RefusedException} if the service may not sign
     *     that user
     */
    CompletableFuture<AuthResult> authenticate(
            CalloutRequest question, String answered, Function<Jwt, CompletableFuture<User>> place) {
        return AuthExecutor.ask(
                        AuthExecutor.SIGNATURES,
                        () -> answered.isEmpty() ? ask(question) : CompletableFuture.completedFuture(answered))
                .thenCompose(token -> place.apply(Jwt.parse(token))
                        .<AuthResult>thenApply(user ->
                                new AuthResult.Admitted(question.callout().restrict(user), token)))
                .exceptionally(failure -> refuse(question, failure));
    }

    /** Logs the reason. The client only gets a generic authorization violation. */
    private static AuthResult refuse(CalloutRequest question, Throwable failure) {
        Throwable reason = UnavailableException.causeOf(failure);
        if (reason instanceof TimeoutException) {
            LOG.debug(
                    "Authorization callout response not received in time on account {}",
                    question.callout().account());
        } else if (reason instanceof RefusedException refused) {
            LOG.warn("{}", refused.getMessage());
        } else {
            LOG.error(
                    "can't authenticate a client with account {}",
                    question.callout().account(),
                    reason);
        }
        return AuthResult.VIOLATION;
    }

    private CompletableFuture<String> ask(CalloutRequest question) {
        Callout callout = question.callout();
        SigningKey key = SigningKey.of(Nkeys.Kind.USER);
        Bytes request = Bytes.utf8(Jwt.sign(
                id,
                now(),
                json -> json.text("sub", callout.issuer())
                        .text("aud", AUDIENCE)
                        .number("exp", now() + question.timeout().toSeconds())
                        .object("nats", nats -> describe(nats, question, key.publicKey()))));
        Bytes headers =
                callout.isEncrypted() ? NatsHeaders.append(Bytes.EMPTY, KEY_HEADER, exchange.publicKey()) : Bytes.EMPTY;
        Bytes payload = callout.isEncrypted() ? exchange.seal(request, callout.exchangeKey()) : request;
        return requests.ask(callout.account(), Callout.SUBJECT, headers, payload, question.timeout())
                .thenApplyAsync(answer -> read(question, answer, key.publicKey()), AuthExecutor.SIGNATURES);
    }

    private void describe(Json nats, CalloutRequest question, String key) {
        AuthRequest authRequest = question.authRequest();
        Credentials given = authRequest.credentials();
        ClientDetails clientDetails = authRequest.clientDetails();
        nats.object("server_id", json -> {
                    server.accept(json);
                    json.text("id", id.publicKey());
                    json.textIfAny("xkey", question.callout().isEncrypted() ? exchange.publicKey() : "");
                })
                .text("user_nkey", key)
                .object(
                        "client_info",
                        json -> json.textIfAny("host", clientDetails.address())
                                .numberIfAny("id", clientDetails.connectionId())
                                .textIfAny("user", question.user())
                                .textIfAny("name", clientDetails.software().name())
                                .text("kind", authRequest.connection().kind())
                                .textIfAny("type", authRequest.connection().protocol())
                                .textIfAny("nonce", given.signature().isEmpty() ? "" : authRequest.nonce()))
                .object(
                        "connect_opts",
                        json -> json.textIfAny("jwt", given.jwt())
                                .textIfAny("nkey", given.nkey())
                                .textIfAny("sig", given.signature())
                                .textIfAny("auth_token", given.token())
                                .textIfAny("user", given.user())
                                .textIfAny("pass", given.password())
                                .textIfAny("name", clientDetails.software().name())
                                .textIfAny("lang", clientDetails.software().language())
                                .textIfAny("version", clientDetails.software().version())
                                .number("protocol", clientDetails.protocol()));
        if (!clientDetails.tlsVersion().isEmpty()) {
            nats.object(
                    "client_tls",
                    json -> json.text("version", clientDetails.tlsVersion().replace("TLSv", ""))
                            .text("cipher", clientDetails.tlsCipher())
                            .textListsIfAny("verified_chains", chains(authRequest.certificates())));
        }
        nats.text("type", "authorization_request").number("version", VERSION);
    }

    private static List<List<String>> chains(List<X509Certificate> certificates) {
        return certificates.isEmpty()
                ? List.of()
                : List.of(certificates.stream().map(CalloutService::pem).toList());
    }

    private static String pem(X509Certificate certificate) {
        try {
            String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded());
            return "-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException("TLS has read this certificate", impossible);
        }
    }

    /** Validates the response and returns the user JWT in it. */
    private String read(CalloutRequest question, Bytes answer, String key) {
        Callout callout = question.callout();
        String account = '"' + callout.account() + '"';
        if (answer.isEmpty()) {
            throw new RefusedException("Auth callout violation: \"no reason supplied\" on account " + account);
        }
        boolean isSealed = callout.isEncrypted() && !answer.utf8().startsWith(JWT_PREFIX);
        Bytes text = !isSealed
                ? answer
                : exchange.open(answer, callout.exchangeKey())
                        .orElseThrow(() ->
                                new RefusedException("Error decrypting auth callout response on account " + account));
        Jwt response = Jwt.read(new String(text.toArray(), StandardCharsets.UTF_8))
                .filter(jwt -> jwt.is("authorization_response") && Nkeys.isAccount(jwt.issuer()))
                .orElseThrow(() -> new RefusedException("Not an authorization response claim"));
        RefusedException.unless(
                response.isValidAt(now()), "Authorization response had validation errors: claim is expired");
        RefusedException.unless(
                response.subject().equals(key),
                "Auth callout violation: auth callout response is not for expected user");
        RefusedException.unless(
                response.subscribers().equals(id.publicKey()),
                "Auth callout violation: auth callout response is not for server");
        String error = response.nats().text("error");
        RefusedException.unless(error.isEmpty(), "Auth callout service returned an error: " + error);
        String issuerAccount = response.nats().text("issuer_account");
        RefusedException.unless(
                isSealed || question.mayAnswer().test(issuerAccount.isEmpty() ? response.issuer() : issuerAccount),
                "Auth callout signing key is unknown");
        Jwt user = Jwt.read(response.nats().text("jwt"))
                .filter(jwt -> jwt.is("user"))
                .orElseThrow(() -> new RefusedException("Not a user claim"));

        RefusedException.unless(
                user.subject().equals(key),
                "Expected authorized user of \"" + key + "\" but got \"" + user.subject() + "\" on account " + account);
        return response.nats().text("jwt");
    }
}
