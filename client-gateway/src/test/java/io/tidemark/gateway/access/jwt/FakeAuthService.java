package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Responds to auth callouts like a service written with the NATS libraries. Tests can change each part of the response.
 */
public final class FakeAuthService implements AccountRequests {
    public static final long NOW = 1_800_000_000;

    final SigningKey account = SigningKey.of(Nkeys.Kind.ACCOUNT);
    final ExchangeKey exchange = ExchangeKey.create();
    SigningKey signer = account;
    int questions;
    boolean isSilent;
    boolean isEmpty;
    String error = "";
    /** Empty to use the user and the server that the request names. */
    String user = "";

    String server = "";
    String place = "APP";
    Consumer<Json> claims = claims -> {};
    Consumer<Json> permissions = permissions -> {};
    Optional<Jwt> request = Optional.empty();

    @Override
    public CompletableFuture<Bytes> ask(String where, String subject, Bytes headers, Bytes payload, Duration timeout) {
        questions++;
        if (isSilent) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        Optional<String> sealedBy = NatsHeaders.find(headers, "Nats-Server-Xkey");
        Bytes text =
                sealedBy.map(key -> exchange.open(payload, key).orElseThrow()).orElse(payload);
        Jwt asked = Jwt.read(text.utf8()).orElseThrow();
        request = Optional.of(asked);
        if (isEmpty) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        Bytes answer = Bytes.utf8(answer(asked.nats(), asked.issuer()));
        return CompletableFuture.completedFuture(
                sealedBy.map(key -> exchange.seal(answer, key)).orElse(answer));
    }

    private String answer(JsonObject asked, String serverId) {
        String key = asked.text("user_nkey");
        String token = Jwt.sign(signer, NOW, json -> {
            json.text("sub", user.isEmpty() ? key : user).text("aud", place).text("name", "known");
            claims.accept(json);
            json.object("nats", nats -> {
                nats.text("type", "user").number("version", 2);
                permissions.accept(nats);
            });
        });
        return Jwt.sign(
                account,
                NOW,
                json -> json.text("sub", key)
                        .text("aud", server.isEmpty() ? serverId : server)
                        .object(
                                "nats",
                                nats -> nats.text("type", "authorization_response")
                                        .textIfAny("error", error)
                                        .textIfAny("jwt", error.isEmpty() ? token : "")));
    }
}
