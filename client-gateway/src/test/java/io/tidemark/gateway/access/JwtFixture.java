package io.tidemark.gateway.access;

import io.tidemark.gateway.access.jwt.AccountRequests;
import io.tidemark.gateway.access.jwt.CalloutService;
import io.tidemark.gateway.access.jwt.FakeAuthService;
import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtAccounts;
import io.tidemark.gateway.access.jwt.JwtAuthenticator;
import io.tidemark.gateway.access.jwt.JwtResolver;
import io.tidemark.gateway.access.jwt.TrustedOperators;
import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.access.resolver.JwtUpdates;
import io.tidemark.gateway.access.resolver.PushedJwtResolver;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * JWTs for an operator, an account with a user and an import, and the exporting account. A test modifies the claims and
 * reads the outcome.
 */
public final class JwtFixture {
    private static final long NOW = FakeAuthService.NOW;
    private static final String NONCE = "nonce";
    private static final String LIMITS = "{'conn':-1,'leaf':-1,'subs':-1,'payload':-1,'imports':-1,'exports':-1}";
    private static final Map<String, SigningKey> KEYS = Map.of(
            "OPERATOR", SigningKey.of(Nkeys.Kind.OPERATOR),
            "SIGNER", SigningKey.of(Nkeys.Kind.OPERATOR),
            "ACCOUNT", SigningKey.of(Nkeys.Kind.ACCOUNT),
            "KEY", SigningKey.of(Nkeys.Kind.ACCOUNT),
            "EXPORTER", SigningKey.of(Nkeys.Kind.ACCOUNT),
            "STRANGER", SigningKey.of(Nkeys.Kind.ACCOUNT),
            "USER", SigningKey.of(Nkeys.Kind.USER));

    /** JSON to merge into the claims, by JWT type or {@code import} or {@code export}. Single quotes are allowed. */
    private final Map<String, String> changes;

    public JwtFixture(Map<String, String> changes) {
        this.changes = changes;
    }

    private static SigningKey key(String name) {
        return Objects.requireNonNull(KEYS.get(name));
    }

    private static Map<?, ?> parse(String json) {
        String text = json.replace('\'', '"');
        for (String name : KEYS.keySet()) {
            text = text.replace("$" + name, key(name).publicKey());
        }
        return JsonObject.read(text.getBytes(StandardCharsets.UTF_8))
                .orElseThrow(() -> new IllegalArgumentException(json))
                .fields();
    }

    private static Map<?, ?> merged(Map<?, ?> base, Map<?, ?> change) {
        Map<Object, Object> all = new LinkedHashMap<>(base);
        change.forEach((name, value) -> all.merge(
                name,
                value,
                (one, two) -> one instanceof Map<?, ?> first && two instanceof Map<?, ?> second
                        ? merged(first, second)
                        : two));
        return all;
    }

    private String changed(String what, String json) {
        Map<?, ?> all = merged(parse(json), parse(changes.getOrDefault(what, "{}")));
        String wrapped = Json.object(out -> out.copy("", new JsonObject(all))).utf8();
        return wrapped.substring("{\"\":".length(), wrapped.length() - 1);
    }

    /** @param what the key of the entry in {@code changes} to apply */
    private String jwt(String what, String issuer, String subject, String type, String nats) {
        String body = changed(
                what,
                "{'iat':%d,'iss':'$%s','sub':'%s','nats':{'type':'%s','version':2%s}}"
                        .formatted(NOW, issuer, subject, type, nats));
        return sign(issuer, body);
    }

    private static String sign(String issuer, String body) {
        String signed = encode("{\"alg\":\"ed25519-nkey\"}".getBytes(StandardCharsets.UTF_8)) + "."
                + encode(body.getBytes(StandardCharsets.UTF_8));
        return signed + "." + encode(key(issuer).sign(signed.getBytes(StandardCharsets.UTF_8)));
    }

    private static String encode(byte[] part) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(part);
    }

    private String account(String activation) {
        String wanted = changed(
                "import", "{'account':'$EXPORTER','subject':'ask.a','type':'service','token':'" + activation + "'}");
        return jwt(
                "account",
                "SIGNER",
                "$ACCOUNT",
                "account",
                ",'signing_keys':['$KEY'],'limits':" + LIMITS + ",'imports':[" + wanted + "]");
    }

    /** The result of a node loading the JWTs and authenticating the user, as text. */
    public String outcome() {
        TrustedOperators operators;
        try {
            String operator = jwt("operator", "OPERATOR", "$OPERATOR", "operator", ",'signing_keys':['$SIGNER']");
            operators = TrustedOperators.of(List.of(operator), key("EXPORTER").publicKey(), NOW);
        } catch (IllegalArgumentException refused) {
            return "no start: " + refused.getMessage();
        }
        String name = key("ACCOUNT").publicKey();
        String account =
                account(jwt("activation", "EXPORTER", "$ACCOUNT", "activation", ",'subject':'ask.a','kind':'service'"));
        JwtAccounts accounts = accounts(operators, account);
        Bytes pushed = new JwtUpdates(
                        new PushedJwtResolver(any -> CompletableFuture.completedFuture(Optional.of(""))),
                        accounts(operators, account),
                        server -> {},
                        any -> {})
                .answer(JwtUpdates.SUBJECTS.get(0), Bytes.utf8(account))
                .get(0);
        String free = ",'subs':-1,'payload':-1";
        String user = jwt("user", "ACCOUNT", "$USER", "user", free);
        return String.join(
                "\n",
                "push: " + pushed.utf8().replaceFirst(".*(message|description)\":\"", ""),
                "with a token: " + imports(accounts) + " " + accounts.known(name),
                "without a token: " + imports(accounts(operators, account(""))).replace("ways=[]", "none"),
                "user: " + authenticate(accounts, user, "ACCOUNT"),
                "signed by a signing key: "
                        + authenticate(
                                accounts, jwt("", "KEY", "$USER", "user", ",'issuer_account':'$ACCOUNT'"), "ACCOUNT"),
                "bearer: "
                        + authenticate(
                                accounts,
                                jwt("", "ACCOUNT", "$USER", "user", free + ",'bearer_token':true"),
                                "ACCOUNT"),
                "placed elsewhere: "
                        + (authenticate(accounts, user, "EXPORTER")
                                        .contains(key("EXPORTER").publicKey())
                                ? "Admitted"
                                : "no"));
    }

    private JwtAccounts accounts(TrustedOperators operators, String account) {
        String export = changed("export", "{'subject':'ask.a','type':'service','token_req':true}");
        String exporter =
                jwt("", "SIGNER", "$EXPORTER", "account", ",'limits':" + LIMITS + ",'exports':[" + export + "]");
        return new JwtAccounts(
                operators,
                JwtResolver.of(Map.of(
                        key("ACCOUNT").publicKey(), account, key("EXPORTER").publicKey(), exporter)),
                () -> NOW);
    }

    private static String imports(JwtAccounts accounts) {
        Map<String, AccountImports> imports = new ConcurrentHashMap<>();
        accounts.onImportsChanged(imports::put);
        accounts.need(key("ACCOUNT").publicKey());
        return "ways="
                + imports.getOrDefault(key("ACCOUNT").publicKey(), AccountImports.NONE).imports().stream()
                        .map(way -> way.subject() + " " + way.subjectImport().answers())
                        .toList();
    }

    /** @param place the account that an auth callout signs its users for */
    private String authenticate(JwtAccounts accounts, String user, String place) {
        String signature = encode(key("USER").sign(NONCE.getBytes(StandardCharsets.UTF_8)));
        AuthRequest authRequest = new AuthRequest(
                new Credentials("", "", "", "", user, signature),
                NONCE,
                List.of(),
                false,
                ConnectionType.STANDARD,
                new ClientDetails("192.0.2.1", 1, ConnectOptions.DEFAULT.software(), 1, "", ""));
        AccountRequests callout = (account, subject, headers, request, timeout) ->
                CompletableFuture.completedFuture(answer(Jwt.parse(request.utf8()), place));
        CalloutService service =
                new CalloutService(SigningKey.ofServer(), ExchangeKey.create(), server -> {}, callout, () -> NOW);
        return new JwtAuthenticator(
                        accounts,
                        new JwtAuthenticator.OperatorSettings("", Set.of(), "", Duration.ofMinutes(1)),
                        service,
                        () -> NOW)
                .authenticate(authRequest)
                .join()
                .toString();
    }

    private Bytes answer(Jwt request, String place) {
        String subject = request.nats().text("user_nkey");
        String user = sign(
                place,
                changed(
                        "callout",
                        "{'iat':%d,'iss':'$%s','sub':'%s','name':'known','nats':{'type':'user','version':2}}"
                                .formatted(NOW, place, subject)));
        return Bytes.utf8(sign(
                "ACCOUNT",
                changed(
                        "authorization_response",
                        "{'iss':'$ACCOUNT','sub':'%s','aud':'%s','nats':{'type':'authorization_response','version':2,'jwt':'%s'}}"
                                .formatted(subject, request.issuer(), user))));
    }
}
